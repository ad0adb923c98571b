package dev.liveset.sim.world;

import dev.liveset.VmId;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.runtime.Monitoring;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The faults that leave a host alive but keep a VM from working, and what they have done to the VMs. */
public final class SimGuests {
    private static final long SHORT_RUN_NANOS = 2_000_000_000L;
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int ANY = -1;

    /** The faults, named like the verbs of a timeline. */
    public enum Kind {
        REFUSE_VM,
        KILL_VM,
        PANIC_VM,
        LOCK_VM_DISK,
        LOSE_VM_DISK,
        HANG_GUEST,
        DEGRADE_HOST,
        REFUSE_MIGRATION
    }

    /** @param vm null for a fault of the whole host */
    private record Fault(Kind kind, VmId vm, int host) {}

    private final SimPool pool;
    private final Map<Fault, Integer> faults = new HashMap<>();
    private final Map<Fault, Long> beganNanos = new HashMap<>();
    private final Set<VmInstance> crashed = new HashSet<>();
    /** When each instance that is paused by a disk error was first paused. */
    private final Map<VmInstance, Long> paused = new HashMap<>();
    /** A guest stays hung when it is migrated. */
    private final Set<VmId> hung = new HashSet<>();

    /** The guests that have ignored a request to shut down since their start. */
    private final Set<VmId> deaf = new HashSet<>();

    private boolean monitored;

    SimGuests(SimPool pool) {
        this.pool = pool;
    }

    /** Gives the hosts that start from now on a liveness probe and a host check, with limits of ten seconds. */
    public void monitor() {
        monitored = true;
    }

    void onShutdownIgnored(VmId vm) {
        deaf.add(vm);
    }

    /** Whether the guest cannot or will not shut down on this host, so that only a forced stop ends it. */
    public boolean staysUp(VmId vm, SimHost host) {
        return deaf.contains(vm)
                || host.hypervisor().isPaused(vm)
                || paused.containsKey(host.hypervisor().instance(vm));
    }

    Monitoring monitoring(SimHost host) {
        return !monitored
                ? Monitoring.DEFAULTS
                : Monitoring.DEFAULTS
                        .withStorageLimit(LIMIT)
                        .withLivenessLimits(LIMIT, LIMIT, 3)
                        .withLiveness(vm -> !hung.contains(vm.vm()))
                        .withHostCheck(() -> {
                            if (isDegraded(host)) {
                                throw new IOException("the VM network is down");
                            }
                        });
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a fault. The VM is null, or the host -1, if the fault names none. */
    public void change(Kind kind, VmId vm, int host, int change) {
        if (kind == Kind.HANG_GUEST) {
            if (change > 0) {
                hung.add(vm);
            }
            return;
        }
        Fault fault = new Fault(kind, vm, host);
        if (faults.merge(fault, change, Integer::sum) == 1 && change > 0) {
            beganNanos.put(fault, pool.queue().now());
        }
        pool.hosts().forEach(each -> each.hypervisor().running().forEach(this::checkDisk));
    }

    private boolean has(Kind kind, VmId vm, int host) {
        return !faults.isEmpty() && faults.getOrDefault(new Fault(kind, vm, host), 0) > 0;
    }

    /** Returns why the VM cannot start on the host now, or null. */
    VmNotStartedException refusal(VmId vm, int host) {
        if (has(Kind.REFUSE_VM, vm, host) || has(Kind.LOSE_VM_DISK, vm, host)) {
            return new VmNotStartedException("a file of the VM is missing");
        }
        return has(Kind.LOCK_VM_DISK, vm, ANY) ? VmNotStartedException.diskLocked("simulated lease") : null;
    }

    boolean refusesMigration(VmInstance instance) {
        return has(Kind.REFUSE_MIGRATION, null, instance.host())
                || paused.containsKey(instance)
                || crashed.contains(instance);
    }

    void started(VmInstance instance) {
        hung.remove(instance.vm());
        deaf.remove(instance.vm());
        checkDisk(instance);
        if (has(Kind.PANIC_VM, instance.vm(), instance.host())) {
            crashed.add(instance);
            log(instance, "panics");
        } else if (has(Kind.KILL_VM, instance.vm(), instance.host())) {
            SimHypervisor hypervisor = pool.host(instance.host()).hypervisor();
            pool.queue().after(SHORT_RUN_NANOS, () -> {
                if (hypervisor.running().contains(instance) && hypervisor.end(instance.vm(), VmState.FAILED)) {
                    log(instance, "is killed");
                }
            });
        }
    }

    /** Pauses the instance if its host has lost its disk. */
    void checkDisk(VmInstance instance) {
        if (has(Kind.LOSE_VM_DISK, instance.vm(), instance.host())
                && paused.putIfAbsent(instance, pool.queue().now()) == null) {
            log(instance, "is paused by a disk error");
        }
    }

    boolean hasCrashed(VmInstance instance) {
        return crashed.contains(instance);
    }

    /** Returns how a listing shows an instance that a fault has hit, or null if none has. */
    VmSight sight(VmInstance instance) {
        if (crashed.contains(instance)) {
            return new VmSight(instance.vm(), VmState.CRASHED, "");
        }
        return paused.containsKey(instance)
                ? new VmSight(instance.vm(), VmState.PAUSED, "", 0, VmSight.DiskError.LOST)
                : null;
    }

    public void resume(VmId vm, SimHost host) {
        VmInstance instance = host.hypervisor().instance(vm);
        if (!has(Kind.LOSE_VM_DISK, vm, host.index()) && paused.remove(instance) != null) {
            log(instance, "resumes");
        }
    }

    public void checkDisks(VmId vm, SimHost host) throws IOException {
        if (has(Kind.LOSE_VM_DISK, vm, host.index())) {
            throw new IOException("simulated I/O error");
        }
    }

    /**
     * Whether the instance is paused by a disk error, and the other host has been without that disk ever since. A disk
     * that fails again just after the other host has checked it does not count, because no check can foresee that.
     */
    public boolean neverHadTheDisk(VmInstance instance, int other) {
        return paused.containsKey(instance)
                && has(Kind.LOSE_VM_DISK, instance.vm(), other)
                && beganNanos.get(new Fault(Kind.LOSE_VM_DISK, instance.vm(), other))
                        <= Math.min(paused.get(instance), pool.queue().now() - LIMIT.toNanos());
    }

    public boolean isDegraded(SimHost host) {
        return has(Kind.DEGRADE_HOST, null, host.index());
    }

    /** Whether no current fault would keep the VM from starting and running on the host. */
    public boolean couldRun(VmId vm, SimHost host) {
        return refusal(vm, host.index()) == null && !dies(vm, host.index());
    }

    /** Whether the VM would crash or be killed soon after a start on the host. */
    public boolean dies(VmId vm, int host) {
        return Stream.of(Kind.KILL_VM, Kind.PANIC_VM).anyMatch(kind -> has(kind, vm, host));
    }

    /** Whether the instance is neither crashed, nor paused by a disk error, nor about to be killed. */
    public boolean works(VmInstance instance) {
        boolean isDoomed = has(Kind.KILL_VM, instance.vm(), instance.host())
                && pool.queue().now() - instance.startedNanos() <= SHORT_RUN_NANOS;
        return sight(instance) == null && !isDoomed;
    }

    public boolean isHung(VmId vm) {
        return hung.contains(vm);
    }

    private void log(VmInstance instance, String what) {
        pool.tally().count("VM " + what);
        pool.log().add(instance.host(), () -> "VM " + pool.log().vmName(instance.vm()) + " " + what);
    }
}
