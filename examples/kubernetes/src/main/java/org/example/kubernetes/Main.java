package org.example.kubernetes;

import dev.liveset.io.LinuxHost;
import dev.liveset.member.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The service that runs on each node, as root and outside Kubernetes. */
public final class Main {
    private static final Logger LOG = LoggerFactory.getLogger(Main.class);
    private static final int DRILL_SECONDS = 16;
    private static final String USAGE = """
            usage: run FILE     protect this node
                   check FILE   check the settings before a restart of the agent
                   drill        RESET THIS MACHINE, to prove that its watchdog works""";

    private Main() {}

    public static void main(String[] args) {
        LinuxHost linux = LinuxHost.in(Path.of("/var/lib/liveset-kubernetes"));
        try {
            if (args.length == 2 && args[0].equals("run")) {
                Settings settings = Settings.read(Path.of(args[1]));
                run(
                        settings,
                        linux.member(),
                        new SystemdKubelet(Path.of("/run/liveset/kubelet-may-start"), Path.of("/sys/fs/cgroup")));
                System.exit(0);
            } else if (args.length == 2 && args[0].equals("check")) {
                Settings settings = Settings.read(Path.of(args[1]));
                SystemdKubelet.requireGate(Path.of("/"));
                settings.configure(linux.member()).checkTakeover();
                if (settings.connect().node(settings.node()).isEmpty()) {
                    throw new IllegalArgumentException("The cluster has no node " + settings.node() + ".");
                }
                System.exit(0);
            } else if (args.length == 1 && args[0].equals("drill")) {
                linux.drill().resetThisMachine(DRILL_SECONDS, System.out::println);
            } else {
                System.err.println(USAGE);
            }
        } catch (IOException | RuntimeException e) {
            System.err.println(describe(e));
        }
        System.exit(1);
    }

    /** Returns when the member has ended. */
    static void run(Settings settings, Member.Builder builder, SystemdKubelet kubelet) {
        CompletableFuture<Member> started = new CompletableFuture<>();
        NodeAgent agent = new NodeAgent(settings.node(), started::join, settings.connect(), kubelet);
        Member member = settings.configure(builder).scheduler(agent).start();
        started.complete(member);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            kubelet.forbid();
            member.close();
        }));
        repeat(() ->
                agent.poll().map(why -> "The kubelet may not start: " + why).orElse("The kubelet may start"));
        repeat(() -> updateHosts(settings, member));
        member.joined().join(); // Throws the reason if the member gives up.
        member.ended().join();
    }

    private static String updateHosts(Settings settings, Member member) {
        boolean isMaster = member.master().equals(Optional.of(member.id()));
        if (isMaster) {
            settings.hosts().forEach((name, address) -> {
                if (!member.hosts().contains(Settings.hostId(name))) {
                    // The name server may have been down when the settings were read.
                    member.admit(
                                    Settings.hostId(name),
                                    name,
                                    new InetSocketAddress(address.getHostString(), address.getPort()))
                            .join();
                }
            });
            settings.removed().stream()
                    .map(Settings::hostId)
                    .filter(member.hosts()::contains)
                    .forEach(host -> member.eject(host).join());
        }
        return member.live().size() + " of " + member.hosts().size() + " hosts are in the liveset"
                + (isMaster ? ", and this one is the master" : "");
    }

    /** Repeats a task on a thread of its own, whatever it throws, and logs its result when that changes. */
    private static void repeat(Supplier<String> task) {
        AtomicReference<String> last = new AtomicReference<>("");
        Runnable once = () -> {
            String result;
            try {
                result = task.get();
            } catch (RuntimeException | Error e) {
                result = "Trying again after a failure: " + describe(e);
            }
            if (!last.getAndSet(result).equals(result)) {
                LOG.info("{}", result);
            }
        };
        var unused = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(once, 0, NodeAgent.POLL_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static String describe(Throwable failure) {
        String text = failure instanceof RuntimeException && failure.getMessage() != null
                ? failure.getMessage()
                : failure.toString();
        return failure.getCause() == null || text.contains(describe(failure.getCause()))
                ? text
                : text + " (" + describe(failure.getCause()) + ")";
    }
}
