package dev.liveset.sim.world;

import dev.liveset.VmId;
import dev.liveset.recovery.VmState;
import java.util.HashSet;
import java.util.Set;

/**
 * Administrators and tools that move, stop, pause and start VMs directly on the hypervisors, without the pool's
 * knowledge.
 */
public final class ExternalTools {
    private static final long SECOND = 1_000_000_000L;

    private final SimPool pool;
    /** VMs that these tools have ever moved. */
    private final Set<VmId> moved = new HashSet<>();

    private boolean movesLive;
    private boolean remembersEnds;

    ExternalTools(SimPool pool) {
        this.pool = pool;
    }

    /** Whether the hypervisors support live migration. */
    public boolean movesLive() {
        return movesLive;
    }

    public void rememberEnds() {
        remembersEnds = true;
    }

    /** Called when a new process starts on the host. */
    void onNewProcess(SimHost host) {
        if (!remembersEnds) {
            host.hypervisor().forgetEnds();
            pool.departures().hypervisorForgets(host);
        }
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
            pool.departures().add(vm, from);
            pool.tally().count("VM moved out of the pool");
            pool.log().add(from.index(), () -> "VM " + pool.log().vmName(vm) + " runs on outside the pool");
        }
    }

    /** Whether one of these tools has moved the VM. */
    public boolean hasMoved(VmId vm) {
        return moved.contains(vm);
    }

    /** Completes a live migration. */
    void handOver(VmId vm, SimHost from, SimHost to) {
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
