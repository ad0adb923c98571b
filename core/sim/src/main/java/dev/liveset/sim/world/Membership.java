package dev.liveset.sim.world;

/** Tracks whether a host that has announced its membership of the liveset is still present. */
public final class Membership {
    private final SimHost host;
    /** The {@code SimHost.life()} in which the host last announced its membership; -1 after a clean leave. */
    private int memberInLife = -1;

    private int leavings;
    private int copiesBeforeJoin;

    Membership(SimHost host) {
        this.host = host;
    }

    /** Called when the host's published state has changed. */
    void note() {
        if (host.isOnline()) {
            memberInLife = host.life();
            copiesBeforeJoin = host.hanging().size();
        }
    }

    /** Returns whether the machine is a clone that has never been a member. */
    public boolean isNewClone() {
        return host.hanging().size() > copiesBeforeJoin;
    }

    /** Called when the agent's process has ended. */
    public void processEnded() {
        if (!host.watchdog().armed()
                && (host.disarmState().doesWithoutWatchdog()
                        || !host.hypervisor().mayRun())) {
            memberInLife = -1; // Nothing is left of the member, or its silence does not imply that it is dead.
            leavings++;
        }
    }

    /** Returns a number that identifies the host's current membership. It changes when the host is reset or leaves. */
    public int life() {
        return host.life() + leavings;
    }

    /** Returns whether the member is still present: it has not been reset or left cleanly, and is armed or has VMs. */
    public boolean lives() {
        return host.isUp()
                && memberInLife == host.life()
                && !host.disarmState().hasLeft()
                && (host.watchdog().armed() || host.hypervisor().mayRun() || host.isOnline());
    }
}
