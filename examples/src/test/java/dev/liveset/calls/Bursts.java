package dev.liveset.calls;

import dev.liveset.calls.CpuMeter.Cost;
import dev.liveset.daemon.control.ControlSocket;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolClient;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Much work at once. Each method prints rows of one table, and needs a JVM to itself. */
final class Bursts {
    private static final int CLIENTS = 200;
    private static final int COMMANDS = 20;

    private static final List<String> COSTLY_QUESTIONS = List.of(
            "status",
            "--json\tvm\tlist",
            "--all\twhy",
            "vm\texport",
            "call\tvm export\tpool-generation=",
            "call\trebalance\tpool-generation=");

    private Bursts() {}

    private static void row(String work, CpuMeter.Work task) {
        Cost cost = CpuMeter.measure(task);
        System.out.printf(
                "| %s | %.2f | %.1f | %s |%n",
                work,
                cost.cpuMillis() / 1e3,
                cost.wallMillis() / 1e3,
                cost.outcome() instanceof String remark ? remark : CallCosts.wordFor(cost.outcome()));
    }

    static void importVms(Path directory, int vms, boolean toRun) throws IOException {
        MeasuredPool pool = new MeasuredPool(directory, 3);
        row("`vm import` of " + vms + " VMs" + (toRun ? ", until all run" : ""), () -> pool.importVms(vms, toRun));
    }

    static void protect(Path directory, int vms) throws IOException {
        MeasuredPool pool = new MeasuredPool(directory, 3);
        row(
                vms + " `protect` calls at once",
                () -> IntStream.range(0, vms)
                        .mapToObj(vm -> VmSpec.builder(MeasuredPool.vm(vm), "vm" + vm)
                                .memoryMib(256)
                                .build())
                        .map(pool.member().operations()::protect)
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .collect(Collectors.groupingBy(result -> result.status(), TreeMap::new, Collectors.counting()))
                        .toString());
    }

    /** One host, so that the heap is that of one daemon. */
    static void readers(Path directory, int vms) throws IOException {
        MeasuredPool pool = new MeasuredPool(directory, 1);
        pool.importVms(vms, false);
        pool.settle();
        for (String command : List.of("vm show vm1", "why vm1")) {
            pool.command(command);
            row("`" + command + "` among " + vms + " VMs", () -> pool.command(command));
        }
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        row(CLIENTS + " views of " + vms + " VMs at once, in " + heapMib + " MiB", () -> ask(pool, List.of("view")));
        row(CLIENTS + " lists, exports and plans at once", () -> ask(pool, COSTLY_QUESTIONS));

        AtomicInteger heard = new AtomicInteger();
        row(COMMANDS + " commands", () -> commands(pool, heard, 0));
        String cursor = pool.client.journal().cursor();
        for (int follower = 0; follower < CLIENTS; follower++) {
            PoolClient.connect(pool.socketDirectory)
                    .journal()
                    .follow(
                            cursor,
                            (events, next) -> events.stream()
                                    .filter(event -> event.type() == JournalEvent.Type.COMMAND)
                                    .forEach(event -> heard.incrementAndGet()));
        }
        pool.settle();
        row(COMMANDS + " commands under " + CLIENTS + " followers", () -> commands(pool, heard, CLIENTS));
    }

    private static String commands(MeasuredPool pool, AtomicInteger heard, int followers) {
        for (int command = 0; command < COMMANDS; command++) {
            pool.client
                    .operations()
                    .setVm(MeasuredPool.vm(1), Map.of("order", "" + (1 + command)))
                    .join();
        }
        MeasuredPool.await(() -> heard.get() >= followers * COMMANDS);
        return heard + " events delivered";
    }

    private static String ask(MeasuredPool pool, List<String> requests) throws Exception {
        pool.machine().takeLongestGapMillis();
        Path socket = pool.socketDirectory.resolve(ControlSocket.NAME);
        List<Callable<String>> clients = IntStream.range(0, CLIENTS)
                .<Callable<String>>mapToObj(client -> () -> outcome(socket, requests.get(client % requests.size())))
                .toList();
        Map<String, Integer> outcomes = new TreeMap<>();
        for (Future<String> one : Executors.newCachedThreadPool().invokeAll(clients)) {
            outcomes.merge(one.get(), 1, Integer::sum);
        }
        return outcomes + "; at most " + pool.machine().takeLongestGapMillis()
                + " ms between two feeds of the watchdog";
    }

    /** Only counts the reply, because the heap is the host's. One that was cut off shows as a size of its own. */
    private static String outcome(Path socket, String request) throws IOException {
        try (SocketChannel host = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            host.write(StandardCharsets.UTF_8.encode(request + "\n"));
            InputStream reply = Channels.newInputStream(host);
            int code = reply.read();
            long bytes = reply.transferTo(OutputStream.nullOutputStream());
            return code == '0' ? (bytes >> 10) + " KiB" : code < 0 ? "cut off" : "refused";
        }
    }

    static void testPool(int vms) {
        row(
                "The start of a `TestPool` of 64 hosts and " + vms + " VMs",
                () -> TestPool.of(64).fill(vms).start());
    }
}
