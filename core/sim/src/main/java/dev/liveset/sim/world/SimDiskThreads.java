package dev.liveset.sim.world;

import dev.liveset.sim.parts.DiskWrite;
import dev.liveset.sim.parts.EventQueue;
import dev.liveset.sim.parts.SimVdi;
import dev.liveset.sim.parts.StorageLink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** The threads on which one agent calls its disks, in virtual time. A call that hangs runs when the hang has ended. */
final class SimDiskThreads {
    private enum Caller {
        /** The calls take no time, and meet the link's faults here. */
        UNTIMED,
        /** {@link SimStatefile} lets the time pass. */
        TIMED,
        /** The time has passed, and the first call has missed its deadline. */
        OVERDUE
    }

    private final EventQueue queue;
    private final StorageLink link;
    private final SimVdi vdi;
    private final Consumer<DiskWrite> lateWrites;

    /** Null outside the accesses of the statefile thread. */
    private Caller caller;

    /** The thread of the last call that was overdue, or null. */
    private HandleThread stuck;

    private long deadlineNanos = Long.MAX_VALUE;
    private long waitedNanos;

    /** @param lateWrites lands the write of a call that was held */
    SimDiskThreads(EventQueue queue, StorageLink link, SimVdi vdi, Consumer<DiskWrite> lateWrites) {
        this.queue = queue;
        this.vdi = vdi;
        this.lateWrites = lateWrites;
        this.link = link;
    }

    ObjLongConsumer<Runnable> newThread() {
        return new HandleThread();
    }

    /** Returns the deadline of the statefile thread's calls, or {@link Long#MAX_VALUE} if they have none. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Whether the handle in use has an overdue call, so that further ones fail at once. */
    boolean isStuck() {
        return stuck != null && stuck.waiting.size() == 1;
    }

    /** Runs an access of the statefile thread. Returns how long it has waited for handles that hang. */
    long carryOut(Runnable access) {
        return carryOut(isStuck() ? Caller.UNTIMED : Caller.TIMED, access);
    }

    /** Runs an access again, as one that misses its deadline. Returns what makes the overdue call return. */
    Runnable miss(Runnable access) {
        vdi.begin(-1);
        if (isStuck()) {
            carryOut(access); // It fails behind the call that became overdue first.
            return () -> {};
        }
        stuck = null;
        carryOut(Caller.OVERDUE, access);
        return stuck == null ? () -> {} : stuck::release;
    }

    private long carryOut(Caller as, Runnable access) {
        caller = as;
        waitedNanos = 0;
        access.run();
        caller = null;
        return waitedNanos;
    }

    private final class HandleThread implements ObjLongConsumer<Runnable> {
        private final int handle = link.mount().nextHandle();

        /** The call that hangs, and then the one that closes the handle. */
        private final List<Runnable> waiting = new ArrayList<>();

        @Override
        public void accept(Runnable call, long limitNanos) {
            if (!waiting.isEmpty() || limitNanos > 0 && hangs(limitNanos)) {
                waiting.add(call);
                return;
            }
            if (caller == null) {
                vdi.showStale(false);
                vdi.begin(link.fails() ? 0 : -1);
            }
            call.run();
        }

        /** Returns whether a call misses its deadline, and arranges for its return. */
        private boolean hangs(long limitNanos) {
            deadlineNanos = caller == null ? deadlineNanos : limitNanos;
            if (caller == Caller.OVERDUE && stuck == null) {
                stuck = this;
            } else if (link.mount().holds(handle)) {
                waitedNanos += limitNanos;
                link.mount().afterHold(() -> release().forEach(lateWrites));
            } else if (caller != Caller.TIMED && link.hangs()) {
                link.park(this::release);
            } else if (caller != Caller.TIMED && link.leastLatencyNanos() >= limitNanos) {
                queue.after(link.leastLatencyNanos(), this::release);
            } else {
                return false;
            }
            return true;
        }

        /** Runs the waiting calls, and returns their writes. */
        private List<DiskWrite> release() {
            vdi.begin(-1);
            while (!waiting.isEmpty()) {
                waiting.remove(0).run();
            }
            return List.copyOf(vdi.collected());
        }
    }
}
