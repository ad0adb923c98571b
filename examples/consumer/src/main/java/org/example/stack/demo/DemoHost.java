package org.example.stack.demo;

import dev.liveset.TimingPresets;
import dev.liveset.io.KeeperConfig;
import dev.liveset.io.KeeperWatchdog;
import dev.liveset.io.ProcessGroup;
import dev.liveset.member.Member;
import dev.liveset.recovery.CommandResult;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/** One host of the {@link Demo}. Its arguments are the shared directory, the heartbeat port, and its number from 1. */
public final class DemoHost {
    static final int HOSTS = 3;

    private DemoHost() {}

    public static void main(String[] args) throws Exception {
        ProcessGroup machine = ProcessGroup.lead();
        // The input ends with the demo, even if the demo is killed.
        new Thread(() -> {
                    new Scanner(System.in).hasNextLine();
                    machine.kill();
                })
                .start();
        try {
            run(Path.of(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]), machine);
        } catch (Exception e) {
            Step.FAILED.report(e);
        }
    }

    private static void run(Path shared, int port, int self, ProcessGroup machine) throws Exception {
        Member.Builder builder = Member.builder()
                .statefile(shared.resolve("statefile").toString())
                .self(id(self), "h" + self, address(self, port))
                .directory(shared.resolve("h" + self))
                .watchdog(() -> KeeperWatchdog.start(KeeperConfig.guarding(machine), shared.resolve("keeper" + self)))
                .vms(new SleepingVms(), 8192);
        if (self == 1) {
            builder.createIfMissing("demo", TimingPresets.from(Duration.ofSeconds(3)), 10);
        }
        Member member = builder.join().get();
        Step.JOINED.report("");

        if (self == 1) {
            for (int host = 2; host <= HOSTS; host++) {
                member.admit(id(host), "h" + host, address(host, port)).get();
            }
            await(() -> member.live().size() == HOSTS);
            UUID db = UUID.randomUUID();
            require(member.operations().setPool("ha", "yes").get());
            require(member.operations().add(db, "db1", 4096, Map.of()).get());
            require(member.operations().start(db, id(1)).done().get());
            Step.PROTECTED.report("h" + member.master().orElseThrow().getLeastSignificantBits());
        } else if (self == 2) {
            await(() -> member.fate(id(1)).isFenced());
            Step.FENCED.report(member.fate(id(1)).evidence());
        }
    }

    private static UUID id(int host) {
        return new UUID(1, host);
    }

    private static InetSocketAddress address(int host, int port) {
        return new InetSocketAddress("127.0.0." + host, port);
    }

    private static void require(CommandResult result) {
        if (result.status() != CommandResult.Status.DONE) {
            throw new IllegalStateException(result.sentence());
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(50);
        }
    }
}
