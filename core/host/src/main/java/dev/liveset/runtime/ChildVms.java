package dev.liveset.runtime;

import dev.liveset.fencing.Watchdog;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.state.HostFiles;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Whether this host's VMs end with its process group, which a software watchdog relies on. If the hypervisor does not
 * say, the host assumes it, warns, and checks every start. A VM outside the group makes the host unarmed.
 */
final class ChildVms {
    static final String UNSTATED = "This host's watchdog stops only its own process group, and its hypervisor"
            + " does not state whether the VMs are child processes in that group. If they are not, a host is reported"
            + " as FENCED while its VMs keep running, and they run twice. Override Hypervisor.runsVmsAsChildren, or use"
            + " a hardware watchdog.";

    private static final String ESCAPED = "A VM was started outside this host's process group, where the watchdog"
            + " cannot stop it. The host therefore counts as unarmed, and its VMs restart elsewhere only after an"
            + " operator confirms that they are off. Use a hardware watchdog, or keep the VMs in the group and override"
            + " Hypervisor.runsVmsAsChildren.";

    private static final String FILE = "vms-outside-group";

    private enum Basis {
        /** The hypervisor states the answer, or the watchdog does not depend on it. */
        SETTLED,
        ASSUMED,
        DISPROVED
    }

    private final Hypervisor hypervisor;
    private final HostFiles files;
    private final Consumer<String> warnings;
    private final Runnable disarm;
    private volatile Basis basis = Basis.SETTLED;

    ChildVms(Hypervisor hypervisor, HostFiles files, Consumer<String> warnings, Runnable disarm) {
        this.hypervisor = hypervisor;
        this.files = files;
        this.warnings = warnings;
        this.disarm = disarm;
    }

    /** Returns whether fencing would rest on an answer that the hypervisor has not given. The watchdog may be null. */
    static boolean needsStatement(Watchdog watchdog, Hypervisor hypervisor) {
        return watchdog != null
                && watchdog.guaranteesAllVms()
                && !watchdog.reachesOtherProcesses()
                && !hypervisor.statesWhereVmsRun();
    }

    /** Call this before the watchdog is armed. */
    void guardedBy(Watchdog watchdog) {
        if (needsStatement(watchdog, hypervisor)) {
            basis = wasDisproved(files) ? Basis.DISPROVED : Basis.ASSUMED;
            warnings.accept(basis == Basis.DISPROVED ? ESCAPED : UNSTATED);
        }
    }

    private static boolean wasDisproved(HostFiles files) {
        try {
            return files.read(FILE) != null;
        } catch (IOException e) {
            return true;
        }
    }

    /** Like {@link #areChildren()}, for an agent that has not started yet. */
    static boolean areChildren(Hypervisor hypervisor, HostFiles files) {
        return hypervisor.runsVmsAsChildren() && (hypervisor.statesWhereVmsRun() || !wasDisproved(files));
    }

    boolean areChildren() {
        return basis != Basis.DISPROVED && hypervisor.runsVmsAsChildren();
    }

    boolean isUnstated() {
        return basis != Basis.SETTLED;
    }

    /** Call this before a start. Returns a callback for its end that first checks where the VM runs. */
    Consumer<Throwable> checking(VmRecord vm, Consumer<Throwable> end) {
        if (basis != Basis.ASSUMED) {
            return end;
        }
        Set<Long> before = ProcessTable.all();
        return thrown -> {
            if (ProcessTable.hasStartedOutsideGroup(vm.vm().uuid(), before)) {
                disprove();
            }
            end.accept(thrown);
        };
    }

    private synchronized void disprove() {
        if (basis == Basis.DISPROVED) {
            return;
        }
        basis = Basis.DISPROVED;
        disarm.run();
        warnings.accept(ESCAPED);
        try {
            files.replace(FILE, new byte[0]);
        } catch (IOException e) {
            warnings.accept(
                    files.path(FILE)
                            + " cannot be written, so after a restart Liveset will rely on this host's watchdog again, although it cannot stop every VM.");
        }
    }
}
