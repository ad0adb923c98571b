import dev.liveset.io.LinuxHost;
import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The user of the README's example. It carries out the order that a test puts into /run/order, and prints the result. */
class Operator {
    private static final Path ORDER = Path.of(System.getProperty("order", "/run/order"));
    private static final UUID DB = UUID.fromString("6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77");

    /** Runs the watchdog's drill, which resets the machine. */
    public static void main(String[] args) throws Exception {
        LinuxHost.in(Path.of("/var/lib/mystack")).drill().resetThisMachine(16, System.out::println);
    }

    static void serve(Member member) {
        // The thread is a daemon, so that only the member keeps the JVM alive.
        Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task);
                    thread.setDaemon(true);
                    return thread;
                })
                .scheduleWithFixedDelay(() -> takeOrder(member), 0, 200, TimeUnit.MILLISECONDS);
        System.out.println("the operator listens");
    }

    static CommandResult protectWithoutLibvirt(Member member, String name) throws Exception {
        return member.operations().protect(VmSpec.builder(DB, name).memoryMib(4096).build()).get();
    }

    private static void takeOrder(Member member) {
        String order = "";
        try {
            if (Files.exists(ORDER)) {
                order = Files.readString(ORDER).strip();
                Files.delete(ORDER);
                System.out.println("order " + order + " done: " + carryOut(member, order.split(" ")));
            }
        } catch (Exception e) {
            System.out.println("order " + order + " failed: " + e);
        }
    }

    private static Object carryOut(Member member, String[] words) throws Exception {
        switch (words[0]) {
            case "protect" -> HaHost.protect(member, "db1");
            case "stop" -> member.operations().stop(DB).done().get().orThrow();
            case "edit" -> member.operations().update(DB, vm -> vm.memoryMib(2048)).get().orThrow();
            case "ha-off" -> member.operations().enableHa(false).get().orThrow();
            case "leave" -> member.enterMaintenance().get();
            case "eject" -> member.eject(member.view().get().host(words[1]).orElseThrow().id()).get();
            case "show" -> {}
            default -> throw new IllegalArgumentException(words[0]);
        }
        PoolView view = member.view().get();
        return "state=" + member.state() + " stale=" + view.isStale() + " hosts=" + view.hosts().size() + " live="
                + member.live().size() + " ha=" + view.haEnabled() + " target=" + view.failuresToTolerate()
                + view.vm(DB).map(vm -> " vm=" + vm.state() + " memory=" + vm.memoryMib()).orElse("");
    }
}
