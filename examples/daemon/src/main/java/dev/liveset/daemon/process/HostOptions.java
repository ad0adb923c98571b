package dev.liveset.daemon.process;

import dev.liveset.LivesetException;
import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.vms.VmBackend;
import dev.liveset.io.FenceAgents;
import dev.liveset.io.FireDrill;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.RecorderMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The settings of a daemon, from its command line and its file.
 *
 * @param file the pool as the host's file has it, which may have changed since
 * @param keys null if the member finds them itself
 * @param hardware the machine's watchdog, null for a keeper
 * @param alertProgram is run for every alert, null for none
 * @param page the port of the pool's page, null for none
 * @param bootId null for the usual one
 */
record HostOptions(
        PoolFile file,
        Path stateDirectory,
        PoolKeys keys,
        HardwareWatchdogConfig hardware,
        VmBackend vms,
        Path alertProgram,
        Integer page,
        RecorderMode recorder,
        UUID bootId,
        boolean retry) {
    /**
     * Throws {@link LivesetException} for any error that would otherwise end this process after it has replaced the
     * previous one. Nothing would feed the watchdog then, and it would reset the machine with its VMs.
     */
    void check() {
        vms.check();
        if (hardware != null && !Files.exists(hardware.device())) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The watchdog " + hardware.device() + " does not exist; name the one that this host has armed.");
        }
        if (hardware != null && hardware.drillRecord().isPresent()) {
            // Reading the record throws when it is damaged.
            var unused = FireDrill.of(hardware.device(), hardware.drillRecord().get())
                    .measured();
        }
    }

    /** The directory for the state that the next process needs. */
    Path runDirectory() {
        return hardware == null ? stateDirectory : vms.runDirectory();
    }

    /** The directory of the shell VMs' disks. When the statefile is a file, they lie beside it, shared by all hosts. */
    Path shellDisks() {
        Path statefile = file.statefile();
        boolean shared = StatefileDisk.isFile(statefile) && statefile.isAbsolute();
        return shared ? statefile.resolveSibling("disks") : stateDirectory.resolve("disks");
    }

    /** Sets the optional features of an agent. */
    void customize(LivesetHost.Builder agent) {
        agent.vmDeadlines(vms.deadlines())
                .maxVms(file.maxVms())
                .recorder(recorder)
                .monitoring(vms.monitoring());
        if (vms.fenceAgents() != null) {
            agent.powerFencer(vms.fenceAgents(), FenceAgents.DEADLINE);
        }
        if (vms.ready() != null) {
            agent.readiness(vms.ready(), vms.ready().limit());
        }
        if (bootId != null) {
            agent.bootId(bootId);
        }
        if (file.witness() != null) {
            agent.witness(file.witness());
        }
    }
}
