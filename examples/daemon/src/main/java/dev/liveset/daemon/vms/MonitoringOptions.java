package dev.liveset.daemon.vms;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.runtime.HostCheck;
import dev.liveset.runtime.LivenessProbe;
import dev.liveset.runtime.Monitoring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options of {@code liveset host} for failures other than a dead host. */
public final class MonitoringOptions {
    /** "Unknown" for monitoring plugins, and the shell's codes for a command that it cannot run. */
    private static final Set<Integer> UNKNOWN = Set.of(3, 126, 127);

    @Option(
            names = "--alive-program",
            paramLabel = "PROGRAM",
            description = "Called as PROGRAM NAME VM-ID every 5 s for each running VM. Exit code 0 means that the guest"
                    + " responds, and 3 that this is unknown. A protected VM that stops responding is reset.")
    private Path aliveProgram;

    @Option(
            names = "--alive-agent",
            description = "Like --alive-program, but asks the QEMU guest agent. A guest that uses its disk is"
                    + " not reset. Needs --domains.")
    private boolean aliveAgent;

    @Option(
            names = "--alive-grace",
            paramLabel = "TIME",
            defaultValue = "60 s",
            description = "How long after its start a VM is never reset; ${DEFAULT-VALUE} by default.")
    private String grace;

    @Option(
            names = "--alive-timeout",
            paramLabel = "TIME",
            defaultValue = "30 s",
            description = "How long a guest must be unresponsive before a reset; ${DEFAULT-VALUE} by default.")
    private String timeout;

    @Option(
            names = "--alive-resets",
            paramLabel = "N",
            defaultValue = "3",
            description = "How often this host resets one VM within an hour; ${DEFAULT-VALUE} by default.")
    private int resets;

    @Option(
            names = "--health-check",
            paramLabel = "PROGRAM",
            description = "Called every 5 s. After three exit codes other than 0, this host is degraded: it takes no"
                    + " new VMs, and its VMs move to healthy hosts. The last line of output is shown as the reason.")
    private Path healthCheck;

    @Option(
            names = "--storage-limit",
            paramLabel = "TIME",
            defaultValue = "60 s",
            description = "How long a VM may be blocked by a lost disk before it restarts on a host that has the disk;"
                    + " ${DEFAULT-VALUE} by default.")
    private String storageLimit;

    /** Throws {@link LivesetException} if the options are invalid. */
    public Monitoring monitoring(LibvirtOptions libvirt) {
        if (aliveAgent && (aliveProgram != null || !libvirt.given())) {
            throw invalid("The option alive-agent needs domains, and cannot be combined with alive-program.");
        }
        Monitoring monitoring;
        try {
            monitoring = Monitoring.DEFAULTS
                    .withStorageLimit(Amounts.time(storageLimit))
                    .withLivenessLimits(Amounts.time(grace), Amounts.time(timeout), resets);
        } catch (IllegalArgumentException e) {
            throw invalid("A monitoring option is invalid: " + e.getMessage() + ".");
        }
        if (aliveAgent) {
            monitoring = monitoring.withLiveness(libvirt::guestIsAlive);
        } else if (aliveProgram != null) {
            monitoring = monitoring.withLiveness(liveness(new CheckProgram(aliveProgram, "alive-program")));
        }
        return healthCheck == null
                ? monitoring
                : monitoring.withHostCheck(hostCheck(new CheckProgram(healthCheck, "health-check")));
    }

    static LivenessProbe liveness(CheckProgram program) {
        return vm -> {
            CheckProgram.Result result = program.run(vm.name(), vm.vm().toString());
            if (UNKNOWN.contains(result.exitCode())) {
                throw new IOException(result.said());
            }
            return result.exitCode() == 0;
        };
    }

    static HostCheck hostCheck(CheckProgram program) {
        return () -> {
            CheckProgram.Result result = program.run();
            if (result.exitCode() != 0) {
                throw new IOException(result.said());
            }
        };
    }
}
