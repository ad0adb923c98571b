package org.example.qemu;

import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.io.KeeperConfig;
import dev.liveset.io.KeeperWatchdog;
import dev.liveset.io.ProcessGroup;
import dev.liveset.member.Member;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;

/**
 * {@link QemuHost} with a software watchdog. Its arguments are the shared directory, the port and its number. For each
 * host's number on its input, it has the VM run there, and prints "done".
 */
final class TestHost {
    static final UUID VM = new UUID(0, 1);

    private TestHost() {}

    public static void main(String[] args) throws Exception {
        ProcessGroup machine = ProcessGroup.lead();
        try {
            run(machine, Path.of(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]));
        } catch (Exception | AssertionError e) {
            System.out.println("failed: " + e);
        } finally {
            machine.kill();
        }
    }

    private static void run(ProcessGroup machine, Path shared, int port, int self) throws Exception {
        List<String> hosts = List.of("127.0.0.1:" + port, "127.0.0.2:" + port);
        Hypervisor qemu =
                new QemuHypervisor(shared, shared.resolve("h" + self), Site.address(self, port), QemuHost.tls(shared));
        Member member = Member.builder()
                .statefile(shared.resolve("statefile").toString())
                .createIfMissing("test", hosts, TimingPresets.from(Duration.ofSeconds(8)), 10)
                .self(hosts.get(self - 1))
                .directory(shared.resolve("state" + self))
                .watchdog(() -> KeeperWatchdog.start(KeeperConfig.guarding(machine), shared.resolve("keeper" + self)))
                .vms(
                        new ForwardingHypervisor(qemu) {
                            @Override
                            public boolean runsVmsAsChildren() {
                                return true;
                            }
                        },
                        1024)
                .start();
        member.joined().get();
        QemuHost.declareCpus(member, 2);
        Site.await(
                "both hosts have CPUs",
                () -> member.view().get().hosts().stream()
                        .allMatch(host -> host.isLive() && !host.resources().isEmpty()));
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextInt()) {
            UUID host = member.view()
                    .get()
                    .host(hosts.get(input.nextInt() - 1))
                    .orElseThrow()
                    .id();
            if (member.view().get().vm(VM).isEmpty()) {
                Map<String, String> settings = Map.of(
                        "resources",
                        "cpus=2",
                        "labels",
                        "disk=" + VmId.of(VM) + ".img,options=-set drive.disk.file.locking=off");
                member.operations().add(VM, "db1", 16, settings).get().orThrow();
                member.operations().start(VM, host).done().get().orThrow();
            } else {
                member.operations().migrate(VM, host).done().get().orThrow();
            }
            System.out.println("done");
        }
    }
}
