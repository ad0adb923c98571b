package org.example.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A kubelet whose unit starts only while a file exists; see {@code deploy/kubelet.conf}. */
final class SystemdKubelet implements Kubelet {
    /** The kubelet's control group, and that of the pods under either cgroup driver. */
    private static final List<String> GROUPS = List.of("system.slice/kubelet.service", "kubepods.slice", "kubepods");

    private final Path permit;
    private final Path cgroups;
    private boolean isStopping;

    SystemdKubelet(Path permit, Path cgroups) {
        if (!Files.exists(cgroups.resolve("cgroup.controllers"))) {
            throw new IllegalArgumentException("The agent needs cgroup v2 at " + cgroups + " to see whether pods run.");
        }
        this.permit = permit;
        this.cgroups = cgroups;
    }

    /** Throws unless the machine with this root directory has a kubelet that waits for the agent. */
    static void requireGate(Path root) {
        if (Stream.of("etc", "usr/local/lib", "usr/lib", "lib")
                .noneMatch(place -> Files.exists(root.resolve(place + "/systemd/system/kubelet.service")))) {
            throw new IllegalArgumentException(
                    "This machine has no kubelet.service, so the agent cannot hold its kubelet"
                            + " back. k3s, RKE2 and Harvester are not supported.");
        }
        for (String unit : List.of("kubelet.service", "shutdown.target")) {
            Path file = Path.of("etc/systemd/system", unit + ".d", "liveset.conf");
            if (!Files.exists(root.resolve(file))) {
                throw new IllegalArgumentException("/" + file + " is missing. Install it as the README says.");
            }
        }
    }

    @Override
    public synchronized void allow(boolean mayStart) {
        try {
            if (mayStart && !isStopping) {
                Files.writeString(permit, "");
            } else {
                Files.deleteIfExists(permit);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Forbids all further starts, so that none slips in while the host disarms its watchdog. */
    synchronized void forbid() {
        isStopping = true;
        allow(false);
    }

    @Override
    public boolean mayRunPods() {
        return Files.exists(permit) || GROUPS.stream().anyMatch(this::mayHaveProcesses);
    }

    private boolean mayHaveProcesses(String group) {
        try {
            return !Files.readAllLines(cgroups.resolve(group).resolve("cgroup.events"))
                    .contains("populated 0");
        } catch (IOException e) {
            return !(e instanceof NoSuchFileException);
        }
    }
}
