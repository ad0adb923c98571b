package dev.liveset.sim.world;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.table.PoolCommand;
import java.util.ArrayDeque;

/**
 * One of the operator's terminals. It submits commands one at a time, tries each host until one acknowledges the
 * command, and gives up after a while. An acknowledged command is never repeated.
 */
final class Terminal {
    private static final long ANSWER_NANOS = 3_000_000_000L;
    private static final long PAUSE_NANOS = 300_000_000L;

    private record Request(PoolCommand command, long giveUpNanos) {}

    private final SimPool pool;
    private final SimOperator operator;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    private int asked;
    /** Counts attempts, so that a late answer to an earlier one is ignored. */
    private long attempt;

    private String lastAnswer = "";
    private boolean busy;

    Terminal(SimPool pool, SimOperator operator) {
        this.pool = pool;
        this.operator = operator;
    }

    void give(PoolCommand command, long patienceNanos) {
        long now = pool.queue().now();
        requests.add(new Request(command, patienceNanos == Long.MAX_VALUE ? Long.MAX_VALUE : now + patienceNanos));
        if (!busy) {
            askNow();
        }
    }

    /** Returns the command being submitted, or null. */
    PoolCommand current() {
        return requests.isEmpty() ? null : requests.peek().command;
    }

    String lastAnswer() {
        return lastAnswer;
    }

    private void answered(long id, CommandResult result) {
        if (id != attempt) {
            return;
        }
        PoolCommand command = current();
        if (result.status() != CommandResult.Status.NOT_MASTER) {
            lastAnswer = result.status().name();
            pool.log().add(asked, () -> result.status() + ": " + operator.words(command) + " " + result.sentence());
        }
        // A pool with too few hosts refuses the target permanently, which would block all later commands.
        boolean isFinal = result.status() == CommandResult.Status.REFUSED
                && command instanceof PoolCommand.SetHostFailuresToTolerate tolerate
                && tolerate.target() >= pool.configs().hostCount();
        if (result.status() == CommandResult.Status.DONE || isFinal) {
            requests.poll();
        } else {
            asked = (asked + 1) % pool.hosts().size();
        }
        long pause = ++attempt;
        pool.queue().after(PAUSE_NANOS, () -> {
            if (pause == attempt) {
                askNow();
            }
        });
    }

    private void askNow() {
        long now = pool.queue().now();
        while (!requests.isEmpty() && requests.peek().giveUpNanos < now) {
            requests.poll();
        }
        long id = ++attempt;
        busy = !requests.isEmpty();
        if (!busy) {
            return;
        }
        int hosts = pool.hosts().size();
        for (int i = 0; i < hosts && !pool.host(asked).agentRuns(); i++) {
            asked = (asked + 1) % hosts;
        }
        operator.submit(pool.host(asked), current(), result -> answered(id, result));
        pool.queue().after(ANSWER_NANOS, () -> {
            if (id == attempt) {
                asked = (asked + 1) % hosts;
                askNow();
            }
        });
    }
}
