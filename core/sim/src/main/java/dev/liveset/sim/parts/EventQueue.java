package dev.liveset.sim.parts;

/** The pending events, sorted by virtual time and then by the order in which they were scheduled. */
public final class EventQueue {
    private final EventWheel soon = new EventWheel();
    private final EventHeap later = new EventHeap();
    private long nextOrder;
    private long now;
    private long happened;

    /** Returns the virtual time of the last event. */
    public long now() {
        return now;
    }

    /** Returns the number of events that have run. */
    public long happened() {
        return happened;
    }

    /** Returns the time of the next event, or {@link Long#MAX_VALUE} if there is none. */
    public long nextTime() {
        return Math.min(soon.time(), later.time());
    }

    /** Advances the time without running any event. */
    public void advanceTo(long time) {
        now = Math.max(now, time);
    }

    public void after(long delayNanos, Runnable action) {
        at(now + Math.max(0, delayNanos), action);
    }

    public void at(long time, Runnable action) {
        long when = Math.max(now, time);
        if (soon.hasRoom(now, when)) {
            soon.add(when, nextOrder++, action);
        } else {
            later.add(when, nextOrder++, action);
        }
    }

    /** Removes the next event and runs it. */
    public void runNext() {
        long near = soon.time();
        long far = later.time();
        boolean isSoon = near != far ? near < far : soon.order() < later.order();
        now = isSoon ? near : far;
        happened++;
        Runnable action = isSoon ? soon.take() : later.take();
        action.run();
    }
}
