package dev.liveset.sim.xhad;

/**
 * The statefile thread (PROTOCOL.md §1). It checks every 500 ms whether a cycle is due. A cycle feeds the watchdog,
 * writes once and reads everything. Nothing is written until a full read has succeeded.
 */
final class StatefileLoop {
    private static final long LOOK_MILLIS = 500;

    private final SharedState memory;
    private final XhadMachine machine;
    private final Acceleration acceleration;
    private final StatefileReader reader;
    private final Runnable onCycle;
    private boolean readOnce;
    private long lastMillis;

    /**
     * @param onCycle called when a read or write has changed the shared state
     */
    StatefileLoop(SharedState memory, XhadMachine machine, Acceleration acceleration, Runnable onCycle) {
        this.memory = memory;
        this.machine = machine;
        this.acceleration = acceleration;
        this.reader = new StatefileReader(memory, machine);
        this.onCycle = onCycle;
    }

    void start() {
        lastMillis = machine.millis();
        look();
    }

    private void look() {
        long now = machine.millis();
        if (now - lastMillis < acceleration.targetMillis()) {
            machine.after(LOOK_MILLIS, this::look);
            return;
        }
        machine.feedStatefile(memory.timings.cycleWatchdog());
        lastMillis = now;
        if (!memory.cycling) {
            look();
        } else if (readOnce) {
            write();
        } else {
            reader.read(this::afterRead);
        }
    }

    private void write() {
        boolean excludedChanged = memory.excludedChanged;
        memory.excludedChanged = false;
        byte[] section = reader.ownSection();
        machine.shown();
        machine.write(SectionMap.offset(memory.self), section, written -> {
            if (!written) {
                memory.excludedChanged |= excludedChanged;
                loseAccess();
            }
            reader.read(this::afterRead);
        });
    }

    private void afterRead(StatefileReader.Result result) {
        switch (result) {
            case READ -> {
                readOnce = true;
                writeGlobal();
            }
            case FAILED -> {
                readOnce = false;
                loseAccess();
                onCycle.run();
                look();
            }
            case OTHER_VERSION -> machine.end("statefile version mismatch");
            case OTHER_GENERATION -> machine.end("statefile generation mismatch");
        }
    }

    /** A change of the global section is forgotten when its write fails. */
    private void writeGlobal() {
        byte[] global = reader.changedGlobal();
        onCycle.run();
        if (global == null) {
            look();
        } else {
            machine.write(0, global, written -> look());
        }
    }

    private void loseAccess() {
        memory.access = false;
        acceleration.end();
    }
}
