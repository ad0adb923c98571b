package dev.liveset.sim.world;

import dev.liveset.VmId;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.VmState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Administrators and tools that move, stop, pause and start VMs directly on the hypervisors, without the pool's
 * knowledge.
 */
public final class ExternalTools {
    private static final long SECOND = 1_000_000_000L;

    private final SimPool pool;
    /** VMs that these tools have ever moved, or may have moved as far as the pool can know. */
    private final Set<VmId> moved = new HashSet<>();
    /** VMs that run on a machine outside the pool. */
    private final Set<VmId> outside = new HashSet<>();
    /** The outside VMs whose departure is known only to the hypervisor of the mapped host. */
    private final Map<VmId, SimHost> unrecorded = new HashMap<>();

    /** The pool's own moves whose arrival on the mapped host is not on the statefile yet. */
    private final Map<VmId, SimHost> unconfirmed = new HashMap<>();

    private boolean movesLive;

    ExternalTools(SimPool pool) {
        this.pool = pool;
    }

    /** Whether the hypervisors support live migration. */
    boolean movesLive() {
        return movesLive;
    }

    public void moveLive() {
        movesLive = true;
    }

    /** Administrators move VMs only to hosts that the pool protects, or to any host while HA is off. */
    private static boolean isMember(SimHost host) {
        boolean mayTake = host.watchdog().armed() || host.disarmState().rests();
        return host.isOnline() && mayTake && !host.disarmState().isLeaving();
    }

    private SimHost home(VmId vm) {
        for (SimHost host : pool.hosts()) {
            if (host.hypervisor().runs(vm) && !host.hypervisor().startedByItself(vm)) {
                return host;
            }
        }
        return null;
    }

    /** Live-migrates the VM. It is incoming on the destination for a while, and then runs only there. */
    public void move(VmId vm, SimHost to) {
        SimHost from = home(vm);
        if (from == null || from == to || !isMember(to) || to.hypervisor().runs(vm)) {
            return;
        }
        if (!from.hypervisor().isFree(vm) || !to.hypervisor().isFree(vm)) {
            return;
        }
        moved.add(vm);
        to.hypervisor().bring(vm);
        to.hypervisor().arrives(vm, true);
        pool.queue().after(2 * SECOND, () -> {
            boolean arrived = to.hypervisor().isArriving(vm);
            to.hypervisor().arrives(vm, false);
            if (arrived
                    && !from.hypervisor().startedByItself(vm) // A move does not survive a reboot of its source.
                    && isMember(to)
                    && from.hypervisor().isFree(vm)
                    && to.hypervisor().isFree(vm)) {
                handOver(vm, from, to);
            }
        });
    }

    /** Moves the VM to a machine outside the pool. Its hypervisor reports it as migrated. */
    public void moveOut(VmId vm) {
        SimHost from = home(vm);
        boolean isQuiet =
                pool.hosts().stream().noneMatch(host -> host.hypervisor().isArriving(vm))
                        && !pool.operator().ledger().mayStillStart(vm);
        if (from != null && isQuiet && from.hypervisor().isFree(vm)) {
            from.hypervisor().end(vm, VmState.MIGRATED);
            moved.add(vm);
            outside.add(vm);
            unrecorded.put(vm, from);
            pool.tally().count("VM moved out of the pool");
            pool.log().add(from.index(), () -> "VM " + pool.log().vmName(vm) + " runs on outside the pool");
        }
    }

    public boolean runsOutside(VmId vm) {
        return outside.contains(vm);
    }

    public boolean mayHaveMoved(VmId vm) {
        return moved.contains(vm);
    }

    void stopOutside(VmId vm) {
        outside.remove(vm);
        unrecorded.remove(vm);
    }

    void manifestShown(SimHost host, Manifest manifest) {
        for (Claim claim : manifest.claims()) {
            if (claim.migration() != Claim.Migration.NONE) {
                unrecorded.remove(claim.vm(), host);
            }
            if (claim.state() != ClaimState.INCOMING || claim.arrived()) {
                unconfirmed.remove(claim.vm(), host);
            }
        }
    }

    /** Completes a move by the pool. */
    void moveForPool(VmId vm, SimHost from, SimHost to) {
        handOver(vm, from, to);
        unconfirmed.put(vm, to);
    }

    /**
     * Treats a VM as stopped if its source could not record its departure, which no pool can know. A VM whose
     * destination could not record its arrival may just as well have been migrated by another tool (RECOVERY.md).
     */
    void hostDies(SimHost host) {
        unconfirmed.forEach((vm, destination) -> {
            if (destination == host) {
                moved.add(vm);
            }
        });
        unconfirmed.values().removeIf(destination -> destination == host);
        for (VmId vm : List.copyOf(unrecorded.keySet())) {
            if (unrecorded.get(vm) == host) {
                stopOutside(vm);
            }
        }
    }

    private void handOver(VmId vm, SimHost from, SimHost to) {
        VmInstance instance = from.hypervisor().giveAway(vm);
        if (instance != null) {
            pool.log().add(from.index(), () -> "VM " + pool.log().vmName(vm) + " goes on on " + to.name());
            pool.tally().count("VM moved while it ran");
            to.hypervisor()
                    .take(new VmInstance(
                            vm, to.index(), instance.permit(), pool.queue().now()));
        }
    }

    public void stop(VmId vm) {
        SimHost home = home(vm);
        if (home != null) {
            home.hypervisor().end(vm, VmState.STOPPED);
            pool.log().add(home.index(), () -> "VM " + pool.log().vmName(vm) + " is stopped by hand");
        }
    }

    public void pause(VmId vm) {
        SimHost home = home(vm);
        if (home != null) {
            home.hypervisor().pause(vm);
        }
    }
}
