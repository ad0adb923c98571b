package dev.liveset.agent.step;

import dev.liveset.internal.PoolState;
import dev.liveset.recovery.table.PoolCommand;

/** A command that an operator or your application gives to one host. */
public sealed interface Command {
    /** Calls the method of the visitor that matches this command's type. */
    void giveTo(Taker taker);

    /** A visitor with one method for each type of command. The compiler therefore checks that every type is handled. */
    interface Taker {
        void take(ForPool command);

        void take(RequestMaster command);

        void take(SetExcluded command);

        void take(SetPoolState command);

        void take(SetWeight command);

        void take(Disarm command);

        void take(Leave command);
    }

    /**
     * Carries a command for the whole pool, such as one that defines or starts a VM. The host forwards the command to
     * the master.
     */
    record ForPool(PoolCommand command) implements Command {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Sets whether this host competes to become master. If {@code wanted} is false and the host is master, it also
     * steps down. By default, every host competes.
     */
    record RequestMaster(boolean wanted) implements Command {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Sets or clears the flag in the statefile that marks this host as excluded, meaning that the pool may continue
     * without it. As in XenServer's xhad, setting the flag makes the host leave the pool cleanly. The host refuses to
     * set the flag while a protected VM may be running on the host.
     */
    record SetExcluded(boolean excluded) implements Command {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Writes the given {@link PoolState} to the statefile. For example, {@code INVALID} ends HA for the whole pool. */
    record SetPoolState(PoolState state) implements Command {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Adds to this host's weight, which helps decide which side of a network partition survives.
     *
     * @param extra the amount to add, from 0 to 10,000; a value outside that range is clamped
     */
    record SetWeight(int extra) implements Command {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Disarms the watchdog, after the host has durably recorded that it is not armed. From then on, the host does not
     * force other hosts out of the liveset, and it ignores their requests to fence itself. Where an armed host would
     * fence itself, this host only stops its agent.
     */
    record Disarm() implements Command {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Makes the host leave the pool cleanly. The command is refused while a protected VM may be running on the host.
     *
     * @param force whether the host, if its watchdog is armed, fences itself instead of refusing the command
     * @param withVms whether the host first stops its VMs, in the reverse of their restart order; the VMs that qualify
     *     for a restart are then started on other hosts at once
     */
    record Leave(boolean force, boolean withVms) implements Command {
        /** Creates a command to leave without stopping the host's VMs first. */
        public Leave(boolean force) {
            this(force, false);
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }
}
