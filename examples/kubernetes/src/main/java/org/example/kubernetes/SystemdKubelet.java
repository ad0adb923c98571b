package org.example.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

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
