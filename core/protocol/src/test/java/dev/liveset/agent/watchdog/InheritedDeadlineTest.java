package dev.liveset.agent.watchdog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.internal.PoolSteps;
import dev.liveset.quorum.membership.QuorumFixture;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/** An agent has resumed at 100 s, and has not read its manifest. t2 = 250 ms. */
class InheritedDeadlineTest {
    private static final long MILLI = 1_000_000L;

    private final QuorumFixture fixture = QuorumFixture.online(2, 0);
    private final AgentConfig config =
            new AgentConfig(fixture.pool, 0, 100, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0));
    private final Arming arming = new Arming(fixture.pool.timings());
    private final Lease lease = new Lease(config, arming, fixture.quorum, new OutageReporter(config, fixture.quorum));

    @Test
    void shouldMoveOnlyWhenTheStatefileStallsAndOnlyAsFarAsTheLastWriteAllows() {
        ResumeRecord note = new ResumeRecord();
        note.deadlineNanos = 101_500 * MILLI;
        note.facts.readBackNanos = 99_000 * MILLI;
        lease.begin(100_000 * MILLI);
        arming.resume(100_000 * MILLI, note);
        lease.resume(note.facts);
        long allowedNanos = note.facts.readBackNanos + fixture.pool.timings().statefileWatchdogTimeoutNanos();

        assertEquals(note.deadlineNanos, deadlineAt(100_700), "agents that keep crashing must end in a reset");
        assertEquals(allowedNanos, deadlineAt(100_800));
        assertEquals(allowedNanos, deadlineAt(102_000));
    }

    @Test
    void shouldEndWithinWhatThePeersWaitIfTheLastWriteStatedAShorterTimeout() {
        Timings patient = TimingPresets.patient();
        PoolConfig changing = PoolSteps.between(fixture.pool, fixture.pool.withTimings(patient))
                .get(1);
        AgentConfig next = new AgentConfig(changing, 0, 100, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0));
        Arming late = new Arming(patient);
        Lease longer = new Lease(next, late, fixture.quorum, new OutageReporter(next, fixture.quorum));
        ResumeRecord note = new ResumeRecord();
        note.deadlineNanos = 101_500 * MILLI;
        note.facts.readBackNanos = 99_000 * MILLI;
        note.watchdogGranularityNanos = 4_000 * MILLI; // The pool allows for 1 s.

        late.resume(100_000 * MILLI, note);
        longer.resume(note.facts);
        longer.beatSent(170_000 * MILLI, 1);

        assertEquals((99_000 + 85_000 - 3_000) * MILLI, late.deadMan().allowedDeadlineNanos(Long.MAX_VALUE));
    }

    private long deadlineAt(long millis) {
        lease.beatSent(millis * MILLI, millis);
        lease.feed(millis * MILLI, false, new ArrayList<>());
        return arming.deadMan().deadlineNanos();
    }
}
