package dev.liveset.io;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a {@link KeeperWatchdog}: which processes it kills when it fires.
 *
 * @param group the process group to kill, which is the group of the host process
 * @param vmsOutsideGroup whether this host may run VMs outside that group, where the keeper (the watchdog's separate
 *     process) cannot kill them
 * @param acceptVmsOutsideGroup whether the operator accepts VMs that the keeper cannot kill. A host that may run such
 *     VMs reports that it has no armed watchdog, and its VMs are never restarted elsewhere automatically.
 * @param evidence a file to which the keeper appends one line when it fires
 * @param vms control groups to kill as well, for VMs that a separate service runs
 */
@NullMarked
public record KeeperConfig(
        ProcessGroup group,
        boolean vmsOutsideGroup,
        boolean acceptVmsOutsideGroup,
        Optional<Path> evidence,
        List<ControlGroup> vms) {
    /** Creates the settings for a {@link KeeperWatchdog} that kills one process group and no control groups. */
    public KeeperConfig(
            ProcessGroup group, boolean vmsOutsideGroup, boolean acceptVmsOutsideGroup, Optional<Path> evidence) {
        this(group, vmsOutsideGroup, acceptVmsOutsideGroup, evidence, List.of());
    }

    /**
     * Validates the settings.
     *
     * @throws LivesetException if {@code vmsOutsideGroup} is set but {@code acceptVmsOutsideGroup} is not
     */
    public KeeperConfig {
        vms = List.copyOf(vms);
        if (vmsOutsideGroup && !acceptVmsOutsideGroup) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The software watchdog kills only Liveset's own process group, but this host may run VMs outside it: use the hardware watchdog, or set acceptVmsOutsideGroup, in which case the VMs are not restarted automatically if this host fails.");
        }
    }

    /**
     * Returns the settings for the usual case, in which every VM is a child of the host process and stays in its
     * process group.
     */
    public static KeeperConfig guarding(ProcessGroup group) {
        return new KeeperConfig(group, false, false, Optional.empty());
    }

    /** Returns a copy in which the {@link KeeperWatchdog} appends one line to {@code file} when it fires. */
    public KeeperConfig withEvidence(Path file) {
        return new KeeperConfig(group, vmsOutsideGroup, acceptVmsOutsideGroup, Optional.of(file), vms);
    }

    /**
     * Returns a copy in which the {@link KeeperWatchdog} also kills the given control groups. Use this setting if a
     * separate service, such as libvirtd, runs the VMs.
     */
    public KeeperConfig withVmsIn(ControlGroup... groups) {
        return new KeeperConfig(group, vmsOutsideGroup, acceptVmsOutsideGroup, evidence, List.of(groups));
    }
}
