package dev.liveset.calls;

import dev.liveset.calls.CpuMeter.Cost;
import dev.liveset.calls.EveryCall.Call;
import dev.liveset.daemon.control.Reply;
import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** One part of {@code calls.sh}. The arguments are an empty directory, the part and the number of VMs. */
final class CallCosts {
    /** The least of these counts, because the hosts' own work falls into some. */
    private static final int TRIES_OF_A_QUESTION = 3;

    private CallCosts() {}

    public static void main(String[] arguments) {
        try {
            run(Path.of(arguments[0]), arguments[1], Integer.parseInt(arguments[2]));
        } catch (IOException | RuntimeException | Error e) {
            System.err.println("The part " + arguments[1] + " has failed: " + e);
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0); // A member with running VMs refuses to leave.
    }

    private static void run(Path directory, String part, int vms) throws IOException {
        switch (part) {
            case "import" -> Bursts.importVms(directory, vms, false);
            case "start" -> Bursts.importVms(directory, vms, true);
            case "protect" -> Bursts.protect(directory, vms);
            case "readers" -> Bursts.readers(directory, vms);
            case "kit" -> Bursts.testPool(vms);
            case "calls" -> everyCall(directory, vms);
            default -> throw new IllegalArgumentException("there is no such part");
        }
    }

    private static void everyCall(Path directory, int vms) throws IOException {
        MeasuredPool pool = new MeasuredPool(directory, 4);
        pool.client.operations().cordon(MeasuredPool.host(4)).join();
        pool.importVms(vms - 1, true);
        pool.settle();
        print("(ten idle seconds)", CpuMeter.measure(() -> {
            CpuMeter.idle(10_000);
            return null;
        }));
        for (Call call : EveryCall.questions(pool)) {
            print(
                    call.name(),
                    Stream.generate(() -> CpuMeter.measure(call.work()))
                            .limit(TRIES_OF_A_QUESTION)
                            .min(Comparator.comparingDouble(Cost::cpuMillis))
                            .orElseThrow());
        }
        List<Call> changes = EveryCall.changes(pool);
        changes.forEach(call -> print(call.name(), CpuMeter.measure(call.work())));
    }

    private static void print(String name, Cost cost) {
        System.out.printf("%s\t%.0f\t%.0f\t%s%n", name, cost.cpuMillis(), cost.wallMillis(), wordFor(cost.outcome()));
    }

    /** Returns what a reader must know of an outcome, which is nothing if the call has simply succeeded. */
    static String wordFor(Object outcome) {
        String text = "";
        if (outcome instanceof CommandResult result && result.status() != CommandResult.Status.DONE) {
            text = result.status() + ": " + result.sentence();
        } else if (outcome instanceof Reply reply && reply.code() != 0) {
            text = "exit code " + reply.code() + ": " + reply.text();
        } else if (outcome instanceof Exception) {
            text = outcome.toString();
        }
        return text.lines().findFirst().orElse("");
    }
}
