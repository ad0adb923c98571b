package dev.liveset.daemon.commands;

import dev.liveset.ConfigDigest;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.Backoff;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.runtime.LivesetHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Ends this process so that a new one can take over the running VMs (RECOVERY.md, "Resuming an incarnation"). The new
 * process first asks whether this one is ready, and then tells it to exit.
 */
public final class Handover {
    /** The successor's first request; {@link #NOW} is its second. */
    public static final String READY = "hand-over";

    public static final String NOW = "end-now";

    /**
     * A request that the successor answers once its agent has joined or failed. The agent must start before the watchdog
     * fires, so other processes wait for this answer instead of competing with it for the CPU.
     */
    public static final String AWAIT = "await-agent";

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final int CYCLES_OF_AN_ELECTION = 12;
    /** How long the successor has between its two requests. Then this host asks for the master lock again. */
    private static final long GRACE_SECONDS = 30;

    private final PoolConfig pool;
    private volatile long readyUntilNanos;

    Handover(PoolConfig pool) {
        this.pool = pool;
    }

    /** Returns a digest that identifies the configuration. */
    public static String digest(PoolConfig pool) {
        return ConfigDigest.hosts(pool) + "/" + ConfigDigest.timings(pool.timings()) + "/" + pool.generation() + "/"
                + pool.policy();
    }

    /**
     * Answers {@link #READY} with this process's id when the process may end, else with the reason why not. On
     * {@link #NOW} after that, the process halts without an answer.
     *
     * @param host null before the first start
     */
    Reply answer(List<String> words, LivesetHost host) throws InterruptedException {
        if (words.get(1).equals(NOW)) {
            if (System.nanoTime() - readyUntilNanos >= 0) {
                return Reply.refused("The handover was not prepared, or has expired.");
            }
            Runtime.getRuntime().halt(0);
        }
        if (words.size() != 3 || !words.get(2).equals(digest(pool))) {
            return Reply.refused("The running daemon has a different configuration, so a new process cannot take over"
                    + " from it. Put the host into maintenance before you restart it with the new"
                    + " configuration: liveset host maintenance");
        }
        PoolStatus status = host == null || host.ended().isDone() ? null : host.status();
        String trouble = status == null ? null : prepare(host);
        if (trouble != null) {
            return Reply.refused(trouble);
        }
        readyUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(GRACE_SECONDS);
        return Reply.done(Long.toString(ProcessHandle.current().pid()));
    }

    /**
     * Gives up the master lock first, so that the pool has a master while this process is replaced. Returns null when
     * the process may end, else the reason why not.
     */
    private String prepare(LivesetHost host) throws InterruptedException {
        boolean hasOtherHost = HostSet.size(host.status().liveset()) > 1;
        if (hasOtherHost && host.status().master() == host.status().host()) {
            Duration election = Duration.ofNanos(electionNanos() - TIMEOUT_NANOS);
            host.yieldMaster(election.plusSeconds(GRACE_SECONDS)).join();
        }
        long begun = System.nanoTime();
        long limitNanos = electionNanos();
        String trouble = trouble(host.status(), hasOtherHost);
        Backoff backoff = new Backoff();
        while (trouble != null && System.nanoTime() - begun < limitNanos) {
            backoff.pause();
            trouble = trouble(host.status(), hasOtherHost);
        }
        return trouble;
    }

    /** The election of the next master takes several statefile cycles. */
    private long electionNanos() {
        return Math.max(TIMEOUT_NANOS, CYCLES_OF_AN_ELECTION * pool.timings().statefileIntervalNanos());
    }

    private static String trouble(PoolStatus status, boolean hasOtherHost) {
        boolean lacksMaster = hasOtherHost && (status.master() < 0 || status.master() == status.host());
        return status.restartRefusal()
                .map(PlainText::of)
                .orElse(lacksMaster ? "No other host has taken over as master. Check the pool: liveset status" : null);
    }
}
