package dev.liveset.daemon.vms;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.daemon.support.Names;
import dev.liveset.io.FenceAgents;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.runtime.Monitoring;
import dev.liveset.runtime.VmDeadlines;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Selects how a host runs its VMs: through libvirt, through a program, as shell loops, or not at all.
 *
 * @param libvirt the libvirt options; null if libvirt is not used
 * @param program the program that runs a VM; null for none
 * @param runDirectory the directory for the pid files of that program's VMs
 * @param ready decides when the next start group may begin; null to begin as soon as the VMs are running
 * @param fenceAgents ends the VMs of a silent host by cutting its power; null for none
 */
public record VmBackend(
        LibvirtOptions libvirt,
        Path program,
        Path runDirectory,
        long memoryMib,
        ReadyProgram ready,
        Monitoring monitoring,
        FenceAgents fenceAgents,
        Mode mode) {
    /** Who runs the VMs. */
    public enum Mode {
        DAEMON,
        /** Other software does, so a keeper cannot end them. */
        LIVESET_ONLY,
        /** The same, but the operator wants a keeper to count as a watchdog anyway. */
        LIVESET_ONLY_TRIAL
    }

    private static final Duration SHELL_DEADLINE = Duration.ofSeconds(10);
    private static final Duration PROGRAM_DEADLINE = Duration.ofSeconds(60);
    /**
     * Shorter than the deadline of a start, so that a program that writes no pid counts as a failed start. After the
     * deadline the VM would be in doubt.
     */
    private static final Duration PROGRAM_START = Duration.ofSeconds(50);

    /** Whether the end of this process's group counts as the end of all VMs. */
    public boolean endWithProcessGroup() {
        return libvirt == null && mode != Mode.LIVESET_ONLY;
    }

    /**
     * Returns null if other software runs the VMs.
     *
     * @param shellDisks where shell loops write
     * @param resetsMachine whether the watchdog resets the whole machine. A keeper kills this process's group, so the
     *     VMs must stay in that
     */
    public Hypervisor hypervisor(String host, Supplier<Path> shellDisks, boolean resetsMachine) throws IOException {
        if (mode != Mode.DAEMON) {
            return null;
        }
        if (libvirt != null) {
            return libvirt.hypervisor();
        }
        if (program != null) {
            return new ProgramHypervisor(
                    program, host, runDirectory, PROGRAM_START.toNanos(), new VmLauncher(resetsMachine));
        }
        Path disks = shellDisks.get();
        PrivateFiles.createDirectories(disks);
        return new ShellHypervisor(host, disks);
    }

    /**
     * Throws {@link LivesetException} for what {@link #hypervisor} would refuse. It takes no lock and ends no process.
     */
    public void check() {
        if (libvirt != null) {
            libvirt.checkLibrary();
        } else if (program != null) {
            ProgramHypervisor.check(program, runDirectory);
        }
    }

    /** The id of a VM that is added by its name. */
    public Function<String, VmId> ids(PoolConfig pool) {
        return libvirt == null ? Names.vmIds(pool) : libvirt::idOf;
    }

    /** The memory in a VM's definition, in MiB; 0 if VMs have no definitions. */
    public long definedMemoryMib(VmId vm) {
        return libvirt == null ? 0 : libvirt.definedMemoryMib(vm);
    }

    public VmDeadlines deadlines() {
        if (libvirt != null) {
            return VmDeadlines.USUAL;
        }
        return VmDeadlines.ofAll(program == null ? SHELL_DEADLINE : PROGRAM_DEADLINE);
    }
}
