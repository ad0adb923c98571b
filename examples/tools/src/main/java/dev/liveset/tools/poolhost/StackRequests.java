package dev.liveset.tools.poolhost;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.daemon.control.Reply;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.runtime.host.HostRuntime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Answers the requests of the cluster stack's programs. Every wait ends after the pool's watchdog timeout. */
final class StackRequests {
    private static final long POLL_NANOS = 50_000_000L;

    private final PoolConfig pool;
    private final HostRuntime host;
    private final PublishedLiveset published;

    StackRequests(PoolConfig pool, HostRuntime host, PublishedLiveset published) {
        this.pool = pool;
        this.host = host;
        this.published = published;
    }

    /** The text of a refusal is an {@link XhadFailure}. */
    Reply answer(List<String> words) {
        try {
            return Reply.done(
                    switch (words.get(0)) {
                        case "propose-master" -> proposeMaster() ? "TRUE" : "FALSE";
                        case "why" -> verdicts();
                        default -> {
                            execute(StdinCommand.parse(String.join(" ", words)));
                            yield "";
                        }
                    });
        } catch (RuntimeException e) {
            return Reply.refused(XhadFailure.of(e).text());
        }
    }

    /** A lost request is withdrawn. Otherwise this host could get the lock later, without its xapi knowing. */
    private synchronized boolean proposeMaster() {
        PoolStatus status = host.status();
        if (status == null || !status.online()) {
            throw new XhadFailure(XhadFailure.INVALID_HOST_STATE, "This host is not online, so it cannot be master.");
        }
        if (isUndecided(status)) {
            execute(new Command.RequestMaster(true));
            long deadline = System.nanoTime() + pool.timings().watchdogTimeoutNanos();
            while (isUndecided(status) && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(POLL_NANOS);
                status = host.status();
            }
        }
        boolean won = status.master() == status.host();
        if (!won) {
            execute(new Command.RequestMaster(false));
        }
        published.update(); // xapi queries right after this answer.
        return won;
    }

    /** Whether there is no master and one can be elected, which needs the statefile. */
    private static boolean isUndecided(PoolStatus status) {
        return status.master() < 0 && status.online() && status.statefileAccess() && !status.sr2();
    }

    private void execute(Command command) {
        CommandResult result = host.requests()
                .submit(command)
                .completeOnTimeout(null, pool.timings().watchdogTimeoutNanos(), TimeUnit.NANOSECONDS)
                .join();
        if (result == null) {
            throw new XhadFailure(
                    XhadFailure.TRANSIENT_ERROR, "The daemon did not finish in time; check the statefile's storage.");
        }
        if (result.status() != CommandResult.Status.DONE) {
            throw new XhadFailure(XhadFailure.INVALID_HOST_STATE, result.sentence());
        }
    }

    private String verdicts() {
        List<String> verdicts = new ArrayList<>();
        for (int index = 0; index < pool.hostCount(); index++) {
            for (ToldVerdict told : host.why(pool.host(index).id())) {
                verdicts.add(Instant.ofEpochMilli(told.wallClockMillis()) + " host "
                        + LivesetQuery.dashed(pool.host(index).id().value()) + ": "
                        + told.verdict().explanation());
            }
        }
        verdicts.sort(null);
        return verdicts.isEmpty() ? "No host has been fenced or removed." : String.join("\n\n", verdicts);
    }
}
