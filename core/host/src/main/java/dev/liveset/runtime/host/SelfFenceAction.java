package dev.liveset.runtime.host;

import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Farewell;
import dev.liveset.fencing.Verdict;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.net.HeartbeatSender;
import dev.liveset.runtime.watchdog.ResetGuard;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Executes a self-fence. It feeds the watchdog one last time, reports the reason, and resets the machine. The reason
 * goes to the pool, the statefile, the state directory, the log and the listener. The watchdog keeps running meanwhile,
 * so a report that hangs cannot keep the host alive. A host that is past its deadline spends almost no time on reports,
 * because its VMs may already be running elsewhere.
 */
final class SelfFenceAction {
    private static final long WORDS_NANOS = 500_000_000;
    private static final long OVERDUE_WORDS_NANOS = 5_000_000;
    /** The datagram is repeated because a copy may be lost. */
    private static final int COPIES = 3;

    private final HostContext hostContext;
    private final ResetGuard guard;
    private final HeartbeatSender heartbeats;
    private final StatefileWork statefile;
    private final EventDispatcher news;
    private final PendingFutures futures;

    SelfFenceAction(
            HostContext hostContext,
            ResetGuard guard,
            HeartbeatSender heartbeats,
            StatefileWork statefile,
            EventDispatcher news,
            PendingFutures futures) {
        this.hostContext = hostContext;
        this.guard = guard;
        this.heartbeats = heartbeats;
        this.statefile = statefile;
        this.news = news;
        this.futures = futures;
    }

    /**
     * Reports the fence, then resets the machine. In shadow mode, nothing is reset or written to the statefile.
     *
     * @param fence the agent's decision, or null if the agent or its clocks failed; there is then no verdict, and the
     *     reason goes only to the state directory and the log
     */
    void run(Effect.SelfFence fence, String reason) {
        Verdict verdict = fence == null ? null : fence.verdict();
        if (guard.isShadow()) {
            hostContext.log().warn("Shadow mode: this host would have fenced itself: " + reason);
            news.wouldHaveFenced(verdict, reason);
            return;
        }
        boolean hurries = fence == null || fence.overdue();
        long limitNanos = hostContext.nowNanos() + (hurries ? OVERDUE_WORDS_NANOS : WORDS_NANOS);
        List<CountDownLatch> told = List.of();
        try {
            told = fence == null ? reportFailure(reason) : tell(fence, limitNanos);
        } finally {
            hostContext.machine().finish(told, limitNanos, () -> reset(verdict, reason));
        }
    }

    private void reset(Verdict verdict, String reason) {
        try {
            guard.reset(reason);
        } finally {
            // The process survived the reset, so notify the embedder. The watchdog keeps running and is not fed.
            futures.end(new HostEnd.Fenced(verdict, reason));
        }
    }

    private List<CountDownLatch> tell(Effect.SelfFence fence, long limitNanos) {
        String reason = fence.verdict().words();
        long endNanos = fence.overdue() ? guard.endNanos() : guard.feedLast(limitNanos);
        Farewell farewell =
                endNanos == Long.MAX_VALUE ? null : fence.farewell(); // No timer runs, so announce no time of death.
        sayFarewell(farewell, endNanos);
        hostContext.log().warn("This host fences itself: " + reason);
        news.fences(fence.verdict());
        return List.of(
                statefile.attemptLastWords(fence.lastWords(), farewell, endNanos),
                news.kept(fence.verdict(), reason),
                hostContext.log().written(),
                news.heard());
    }

    private List<CountDownLatch> reportFailure(String reason) {
        hostContext.log().warn("This host fences itself: " + reason);
        return List.of(news.kept(null, reason), hostContext.log().written());
    }

    private void sayFarewell(Farewell farewell, long endNanos) {
        if (farewell != null) {
            farewell.beat().livesAtMostMillis = StatefileWork.millisUntil(endNanos, hostContext.nowNanos());
            for (int copy = 0; copy < COPIES; copy++) {
                heartbeats.send(farewell.destinations(), farewell.beat());
            }
        }
    }
}
