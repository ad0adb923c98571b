package dev.liveset.runtime.host;

import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.fencing.Verdict;
import dev.liveset.recovery.table.RunNews;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.calls.ListenerThread;
import dev.liveset.runtime.verdicts.EventLog;
import dev.liveset.runtime.verdicts.LastWordsReader;
import dev.liveset.runtime.verdicts.VerdictRecorder;
import java.util.concurrent.CountDownLatch;

/** Delivers the agent's events to the log, the verdict history and the embedder. */
final class EventDispatcher {
    private final EventLog log;
    private final VerdictRecorder verdicts;
    private final LastWordsReader found;
    private final PendingFutures futures;
    private final ListenerThread listener;
    private final PoolListener journal;

    EventDispatcher(
            EventLog log,
            VerdictRecorder verdicts,
            LastWordsReader found,
            PendingFutures futures,
            ListenerThread listener,
            PoolListener journal) {
        this.log = log;
        this.verdicts = verdicts;
        this.found = found;
        this.futures = futures;
        this.listener = listener;
        this.journal = journal;
    }

    void tell(PoolEvent event) {
        log.tell(event);
        verdicts.take(event);
        if (event instanceof PoolEvent.HostRemoved removed) {
            found.lookFor(removed.verdict().host(), removed.incarnation());
        }
        futures.onEvent(event);
        listener.tell(
                event instanceof PoolEvent.StatusChanged && !futures.hasReadTable()
                        ? new PoolEvent.StatusChanged(futures.shownStatus())
                        : event);
    }

    void report(RunNews run) {
        journal.onRun(run);
    }

    /** Reports that the agent has ended without a fence. */
    void stopped(Effect.Stopped stopped) {
        verdicts.stopped(stopped.code(), stopped.sentence());
        futures.end(new HostEnd.Stopped(stopped.code(), stopped.sentence()));
    }

    /** Reports a fence that shadow mode suppressed. The verdict is null if the agent failed. */
    void wouldHaveFenced(Verdict verdict, String reason) {
        verdicts.wouldHaveFenced(verdict, reason);
        if (verdict != null) {
            listener.tell(new PoolEvent.WouldHaveFenced(verdict));
        }
        futures.end(new HostEnd.WouldHaveFenced(verdict, reason));
    }

    /** Notifies the listener that this host is fencing itself. */
    void fences(Verdict verdict) {
        listener.tell(new PoolEvent.SelfFenced(verdict));
    }

    /** Returns a latch that opens when the verdict is in the state directory. It is null if the agent failed. */
    CountDownLatch kept(Verdict verdict, String reason) {
        return verdicts.fenced(verdict, reason);
    }

    /** Returns a latch that opens when the listener has received all events. */
    CountDownLatch heard() {
        return listener.told();
    }

    /** Reports a listener call that has not returned. */
    void checkListener(long nowNanos) {
        listener.check(nowNanos);
    }
}
