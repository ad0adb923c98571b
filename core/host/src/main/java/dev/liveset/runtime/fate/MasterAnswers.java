package dev.liveset.runtime.fate;

import dev.liveset.agent.step.FateLink;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Says whether this host is master, on any thread. The answer expires by the clock, even if the agent hangs. */
public final class MasterAnswers {
    private final LongSupplier clock;
    private final BooleanSupplier hasEnded;
    private volatile long mastership = FateLink.NO_LOCK;
    private volatile long leaseEndNanos;
    private volatile boolean backsAnotherMaster;

    public MasterAnswers(LongSupplier clock, BooleanSupplier hasEnded) {
        this.clock = clock;
        this.hasEnded = hasEnded;
    }

    /** Called on the agent's thread after each step, before its effects. Most steps change nothing. */
    public void update(FateLink agent) {
        if (mastership != agent.mastership()) {
            mastership = agent.mastership();
        }
        if (leaseEndNanos != agent.leaseEndNanos()) {
            leaseEndNanos = agent.leaseEndNanos();
        }
        if (backsAnotherMaster != agent.backsAnotherMaster()) {
            backsAnotherMaster = agent.backsAnotherMaster();
        }
    }

    /** See {@link FateLink#backsAnotherMaster}. */
    public boolean backsAnotherMaster() {
        return backsAnotherMaster;
    }

    /** Returns the present {@link FateLink#mastership}. It reads the lease first, so an old one never gets a newer lease. */
    public long current() {
        long endNanos = leaseEndNanos;
        long known = mastership;
        return clock.getAsLong() - endNanos < 0 && !hasEnded.getAsBoolean() ? known : FateLink.NO_LOCK;
    }
}
