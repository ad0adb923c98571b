package dev.liveset.runtime.disk;

import dev.liveset.agent.Effect;
import dev.liveset.agent.Event;
import dev.liveset.codec.StatefileStore;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs accesses to regions beside the statefile thread, each through a store of its own. The agent limits their number
 * and orders them. Thread-safe, and never waits for the disk.
 */
public final class RegionLanes {
    private static final int MOST_READERS = 16;

    /** The readers, this host's own regions, and one read for the runtime. */
    static final int MOST_LANES = MOST_READERS + 2;

    /** The readers' buffers may take this much, which is enough for all of them up to 10,000 VMs. */
    private static final int READER_BYTES = 64 << 20;

    private final int self;
    private final LaneGate gate;
    private final Consumer<Access> runner;

    /** The idle stores. The last one used is taken first, because it has the records of the last table. */
    private final ArrayDeque<StatefileStore> ofOthers = new ArrayDeque<>();

    private final ArrayDeque<StatefileStore> ofSelf = new ArrayDeque<>();
    private Supplier<StatefileStore> stores;

    /** What runs when the last access has ended, or null while the work goes on. */
    private Runnable last;

    /** @param runner carries an access out on another thread, and then ends it */
    public RegionLanes(int self, LaneGate gate, Consumer<Access> runner) {
        this.self = self;
        this.gate = gate;
        this.runner = runner;
    }

    /** Called after a successful read of the store. Returns how many readers the agent may use. */
    synchronized int follow(StatefileStore store) {
        if (gate.isClosed()) {
            dropStores();
            stores = store.siblings();
            if (stores != null) { gate.open(); }
        }
        return gate.isOpen() ? Math.min(MOST_READERS, READER_BYTES / store.regionBytes()) : 0;
    }

    /**
     * Starts an access, or returns false if the statefile thread must run it.
     *
     * @param effect null for a read of the runtime
     */
    synchronized boolean start(Effect effect, Function<StatefileStore, Event> work, Consumer<Event> answers) {
        boolean isAdmitted = gate.enter();
        if (isAdmitted) { runner.accept(new Access(effect, work, answers)); }
        return isAdmitted;
    }

    /** Runs the task when no access is in progress, and starts no more. */
    void close(Runnable then) {
        synchronized (this) {
            last = then;
            if (!gate.close()) { return; }
            dropStores();
        }
        then.run();
    }

    private void dropStores() {
        while (!ofOthers.isEmpty() || !ofSelf.isEmpty()) { (ofSelf.isEmpty() ? ofOthers : ofSelf).pop().close(); }
    }

    /** One access. The simulator lets time pass before and after {@link #carryOut}. */
    public final class Access implements Runnable {
        private final Effect effect;
        private final Function<StatefileStore, Event> work;
        private final Consumer<Event> answers;
        private final ArrayDeque<StatefileStore> idle;
        private StatefileStore store;
        private Event answer;

        private Access(Effect effect, Function<StatefileStore, Event> work, Consumer<Event> answers) {
            this.effect = effect;
            this.work = work;
            this.answers = answers;
            idle = effect == null || effect instanceof Effect.ReadRegion read && read.host() != self ? ofOthers : ofSelf;
            store = idle.poll();
        }

        public Effect effect() { return effect; }

        public void carryOut() {
            store = store == null ? stores.get() : store;
            answer = work.apply(store);
        }

        public void end() {
            leave();
            answers.accept(answer);
        }

        /** After an internal error the agent gets no answer, as if the disk hung. */
        @Override
        public void run() {
            try { carryOut(); } finally { leave(); }
            answers.accept(answer);
        }

        private void leave() {
            synchronized (RegionLanes.this) {
                if (store != null) { idle.push(store); }
                gate.leave();
                if (last == null || !gate.close()) { return; }
                dropStores();
            }
            last.run();
        }
    }
}
