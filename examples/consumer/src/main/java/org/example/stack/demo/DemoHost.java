package org.example.stack.demo;

import dev.liveset.HostId;
import dev.liveset.TimingPresets;
import dev.liveset.io.KeeperConfig;
import dev.liveset.io.KeeperWatchdog;
import dev.liveset.io.ProcessGroup;
import dev.liveset.member.Member;
import dev.liveset.recovery.VmSpec;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** One host of the {@link Demo}. Its arguments are the shared directory, the heartbeat port, and its number from 1. */
public final class DemoHost {
    static final int HOSTS = 3;

    private DemoHost() {}

    public static void main(String[] args) throws Exception {
        ProcessGroup machine = ProcessGroup.lead();
        // The input ends with the demo, even if the demo is killed.
        new Thread(() -> {
                    new Scanner(System.in, StandardCharsets.UTF_8).hasNextLine();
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
        List<String> hosts = IntStream.rangeClosed(1, HOSTS)
                .mapToObj(host -> "127.0.0." + host + ":" + port)
                .toList();
        Member member = Member.builder()
                .statefile(shared.resolve("statefile").toString())
                .createIfMissing("demo", hosts, TimingPresets.from(Duration.ofSeconds(3)))
                .self(hosts.get(self - 1))
                .directory(shared.resolve("h" + self))
                .watchdog(() -> KeeperWatchdog.start(KeeperConfig.guarding(machine), shared.resolve("keeper" + self)))
                .vms(new SleepingVms(), 8192)
                .start();
        member.joined().get();
        Step.JOINED.report("");

        if (self == 1) {
            await(() -> member.live().size() == HOSTS);
            UUID db = UUID.randomUUID();
            // The demo kills this host, so the VM should start here.
            VmSpec spec = VmSpec.builder(db, "db1")
                    .memoryMib(4096)
                    .prefer(Set.of(HostId.of(member.id())), false)
                    .build();
            member.operations().protect(spec).get().orThrow();
            member.operations().start(db).done().get().orThrow();
            Step.PROTECTED.report("h"
                    + (hosts.indexOf(member.view().get().master().orElseThrow().name()) + 1));
        } else if (self == 2) {
            UUID first = member.view().get().host(hosts.get(0)).orElseThrow().id();
            await(() -> member.fate(first).isFenced());
            Step.FENCED.report(member.fate(first).evidence().replace(hosts.get(0), "h1"));
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(50);
        }
    }
}
