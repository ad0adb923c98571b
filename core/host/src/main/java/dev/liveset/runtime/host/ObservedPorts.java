package dev.liveset.runtime.host;

import dev.liveset.HostId;
import dev.liveset.agent.HealthProbe;
import dev.liveset.fencing.PowerFencer;
import dev.liveset.fencing.PowerReport;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Probe;
import dev.liveset.runtime.ReadinessCheck;
import dev.liveset.runtime.support.ApplicationErrors;

/** Calls the application's optional ports, and reports their exceptions before passing them on. */
record ObservedPorts(HostSpec spec, ApplicationErrors errors) implements HealthProbe, PowerFencer {
    @Override
    public void check() throws Exception {
        errors.call("The health check", () -> {
            spec.healthProbe().check();
            return null;
        });
    }

    @Override
    public void restart() throws Exception {
        errors.call("Restarting the management software", () -> {
            spec.healthProbe().restart();
            return null;
        });
    }

    @Override
    public PowerReport powerOff(HostId host) throws Exception {
        return powerOff(host, 0);
    }

    @Override
    public PowerReport powerOff(HostId host, int machineId) throws Exception {
        return errors.call("The power fencer", () -> spec.powerFencer().powerOff(host, machineId));
    }

    void restartVmsOf(Fate fenced) throws Exception {
        errors.call("The scheduler", () -> {
            spec.scheduler().restartVmsOf(fenced);
            return null;
        });
    }

    boolean isReady(VmRecord vm) throws Exception {
        ReadinessCheck check = spec.readiness();
        return errors.call("The readiness check", () -> check.isReady(vm));
    }

    boolean run(Probe probe) throws Exception {
        String call = switch (probe.kind()) {
            case GUEST -> "The liveness probe";
            case HOST -> "The host check";
            case DISKS -> "Checking a VM's disks";
            case RESUME -> "Resuming a VM";
            case PLAN -> "Planning";
        };
        return errors.call(call, () -> spec.monitoring().run(probe, spec.hypervisor()));
    }
}
