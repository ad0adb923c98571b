package dev.liveset.daemon.process;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.daemon.commands.ControlHandler;
import dev.liveset.daemon.config.HostNames;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.output.HostOutput;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.threads.DaemonThreads;
import dev.liveset.words.ShellWords;
import java.net.BindException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reports when the host joins or leaves its pool and why it cannot join, and decides whether the process tries again. */
final class JoinWatch {
    private static final long POLL_MILLIS = 50;
    private static final Set<MemberState> IN_POOL =
            EnumSet.of(MemberState.ONLINE, MemberState.DRAINING, MemberState.HANDING_OVER);

    private enum Reported {
        NOTHING,
        JOINED,
        OUT
    }

    private final HostOptions options;
    private final String name;
    private final HostOutput output;
    /** Done when the host has joined for the first time, has failed to, or stays out. */
    private final CompletableFuture<Void> firstStart = new CompletableFuture<>();

    private Reported reported = Reported.NOTHING;
    private boolean hasJoined;
    private volatile String failure = "";
    private volatile boolean hasGivenUp;

    JoinWatch(HostOptions options, String name, HostOutput output) {
        this.name = name;
        this.options = options;
        this.output = output;
    }

    /** Follows the member's state until it ends. */
    void follow(Member member, Runnable onJoin) {
        CompletableFuture<?> ended = member.ended();
        DaemonThreads.repeat("join-watch", POLL_MILLIS, () -> {
            if (report(member)) {
                onJoin.run();
            }
            restWhileInPool(member);
            return !ended.isDone();
        });
    }

    /** A host leaves its pool only with the end of its agent, so there is nothing to report until then. */
    private void restWhileInPool(Member member) {
        if (!hasReportedJoin()) {
            return;
        }
        // The agent is taken first, so that it is no later one than the state describes.
        LivesetHost agent = member.host();
        try {
            if (isInPool(member)) {
                agent.awaitEnd();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean hasReportedJoin() {
        return reported == Reported.JOINED;
    }

    private static boolean isInPool(Member member) {
        return IN_POOL.contains(member.state()) && !member.live().isEmpty();
    }

    /** Returns whether the host has just joined. */
    private synchronized boolean report(Member member) {
        if (reported != Reported.JOINED && isInPool(member)) {
            reported = Reported.JOINED;
            hasJoined = true;
            failure = "";
            output.joined();
            firstStart.complete(null);
            return true;
        }
        if (reported != Reported.OUT && ControlHandler.staysOut(member)) {
            if (reported == Reported.JOINED) {
                output.left();
            }
            reported = Reported.OUT;
            firstStart.complete(null);
        }
        return false;
    }

    /** Returns why the last attempt to join has failed; empty if none has, or the host has joined since. */
    String failure() {
        return failure;
    }

    boolean hasGivenUp() {
        return hasGivenUp;
    }

    void awaitFirstStart(long limitNanos) {
        firstStart
                .copy()
                .completeOnTimeout(null, limitNanos, TimeUnit.NANOSECONDS)
                .join();
    }

    /** Reports a failed start, and returns whether the process tries again. */
    synchronized boolean retries(Member member, LivesetException cause) {
        PoolFile file = options.file().with(member.config());
        String sentence = withAdvice(member, file, cause);
        boolean isNews = !sentence.equals(failure);
        failure = sentence;
        reported = Reported.OUT;
        firstStart.complete(null);
        output.stopped(sentence);
        if (!options.retry() && isNews) {
            System.err.println(sentence);
        }
        // Only a running process can accept the confirm-dead that such a start needs.
        if (!options.retry() && cause.code() != Code.BOOT_BLOCKED_BY_EXCLUDED) {
            hasGivenUp = true;
        } else if (HostNames.areResolvableAgain(file.pool())) {
            System.err.println(
                    "The hosts' names can be resolved now. This process ends, so that the next one uses them.");
            hasGivenUp = true;
        }
        return !hasGivenUp;
    }

    static String removed(String host) {
        return "Host " + host
                + " was removed from the pool, or replaced. To add it again, run this on a host of the pool: "
                + ShellWords.command("host", "add", host, "ADDRESS:PORT");
    }

    /** Adds advice, above all for failures caused by an earlier change of the pool, which this host's file does not show. */
    private String withAdvice(Member member, PoolFile file, LivesetException cause) {
        Code code = cause.code();
        String sentence = cause.getMessage();
        if (!member.hosts().contains(member.id())) {
            return removed(name);
        }
        if (code == Code.WATCHDOG_ERROR && file.pool().version() > 0) {
            return sentence + " If no host has started since the last change of the pool, revert that change:"
                    + " liveset statefile undo --pool FILE";
        }
        if (cause.getCause() instanceof BindException) {
            return sentence + " To do so: liveset pool readdress HOST=ADDRESS...";
        }
        if (code == Code.BOOT_BLOCKED_BY_EXCLUDED || code == Code.INVALID_LOCALHOST_STATE) {
            return sentence
                    + " 'liveset host on' lets a host in, and 'liveset confirm-dead HOST' confirms that it is off.";
        }
        boolean cannotMeet = code == Code.CANNOT_ACCESS_STATEFILE || code == Code.BOOTJOIN_TIMEOUT;
        if (cannotMeet
                && options.stateDirectory().resolve("new-disk-vote").toFile().length() > 0) {
            return sentence + " This host has voted to replace a lost statefile, and does not know the outcome. Check"
                    + " that it reaches the new disk, or see EDITIONS.md, 'Replacing a lost statefile'.";
        }
        if (code == Code.BOOTJOIN_TIMEOUT || code == Code.CANNOT_JOIN_EXISTING_LIVESET) {
            return sentence + " " + file.firewallAdvice();
        }
        if (code == Code.INVALID_CONFIG && hasJoined) {
            return sentence + " If the pool has moved to another statefile, update this host's configuration file. To"
                    + " see the current statefile, run this on another host: liveset ha disk";
        }
        return sentence;
    }
}
