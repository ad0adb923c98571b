package dev.liveset.sim.parts;

import java.util.ArrayList;
import java.util.List;

/** Where the name of the statefile leads on one machine, and what has become of the handles that were opened by it. */
public final class SimMount {
    /**
     * A copy of a disk.
     *
     * @param name the name of the original
     * @param hosts the hosts that are led to it
     * @param isSnapshot whether it was taken some time before the handles failed
     */
    public record Copy(SimDisk disk, String name, long hosts, boolean isSnapshot) {}

    /** Handles from an earlier generation are stale. */
    private int generation;

    private int unmounts;
    private Copy copy;

    /** Whether the agent has seen its handle fail since the last change. */
    private boolean isNoticed;

    private int handles;
    private int holds;

    /** The handles with a lower number hang while there is a hold. */
    private int heldBelow;

    private final List<Runnable> held = new ArrayList<>();

    public int generation() {
        return generation;
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a time in which the name leads nowhere. */
    public void unmount(int change) {
        unmounts += change;
        generation++;
    }

    boolean isMounted() {
        return unmounts == 0;
    }

    /** Makes all handles stale, and lets the name lead to the copy or, if that is null, to the original. */
    public void leadTo(Copy next) {
        generation += copy == null && next == null ? 0 : 1;
        copy = next;
        isNoticed = false;
    }

    /** Returns null while the name leads to the original. */
    public Copy copy() {
        return copy;
    }

    public void onReadFailed() {
        isNoticed = true;
    }

    boolean isNoticed() {
        return isNoticed;
    }

    /** Returns the number of a new handle. */
    public int nextHandle() {
        return handles++;
    }

    /** Starts ({@code +1}) or ends ({@code -1}) a time in which the handles that are open now hang. */
    public void hold(int change) {
        holds += change;
        heldBelow = change > 0 ? handles : heldBelow;
        while (holds == 0 && !held.isEmpty()) {
            held.remove(0).run();
        }
    }

    public boolean holds(int handle) {
        return holds > 0 && handle < heldBelow;
    }

    /** Runs the task when the hold ends. */
    public void afterHold(Runnable task) {
        held.add(task);
    }

    boolean isHealthy() {
        return isMounted() && copy == null;
    }
}
