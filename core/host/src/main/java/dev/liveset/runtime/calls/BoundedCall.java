package dev.liveset.runtime.calls;

import dev.liveset.Timings;
import dev.liveset.runtime.support.Failures;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Asks a replaced module for a decision that the agent needs within its current step. The module runs on its own
 * thread. The agent waits for a quarter of the pause budget at most, and for a fifth of its time on average, so even a
 * series of slow answers cannot starve the watchdog. While a late call is still running, the module is not asked again.
 * In a large pool, the planning thread waits in the agent's place.
 */
public final class BoundedCall {
    private static final long SHORTEST_LIMIT_NANOS = 20_000_000L;
    private static final long LONGEST_LIMIT_NANOS = 1_000_000_000L;
    private static final long REPORT_NANOS = 60_000_000_000L;
    /** The agent earns one nanosecond of waiting for this many nanoseconds of not waiting. */
    private static final int REST_PER_WAIT = 4;

    private final ExecutorService thread;
    private final LongSupplier clock;
    private final Consumer<String> warnings;
    private final Consumer<Throwable> errors;
    private final long limitNanos;
    private long allowanceNanos;
    private long lastWaitEndNanos;
    private long nextReportNanos;
    /** Null before the first call. */
    private Future<?> last;

    /** @param warnings receives sentences for the operator; must not block */
    public BoundedCall(
            ExecutorService thread,
            Timings timings,
            LongSupplier clock,
            Consumer<String> warnings,
            Consumer<Throwable> errors) {
        this.errors = errors;
        this.thread = thread;
        this.clock = clock;
        this.warnings = warnings;
        limitNanos = Math.max(SHORTEST_LIMIT_NANOS, Math.min(LONGEST_LIMIT_NANOS, timings.pauseBudgetNanos() / 4));
        allowanceNanos = limitNanos;
        lastWaitEndNanos = clock.getAsLong();
        nextReportNanos = lastWaitEndNanos;
    }

    /** Returns the answer, which is never null. */
    synchronized <T> T ask(Callable<T> question) throws NoAnswer {
        if (last != null && !last.isDone()) {
            throw new NoAnswer("has still not returned from an earlier call");
        }
        long beganNanos = clock.getAsLong();
        allowanceNanos = Math.min(limitNanos, allowanceNanos + (beganNanos - lastWaitEndNanos) / REST_PER_WAIT);
        try {
            Future<T> call = thread.submit(question);
            last = call;
            T answer = call.get(allowanceNanos, TimeUnit.NANOSECONDS);
            if (answer == null) {
                throw new NoAnswer("returned null");
            }
            return answer;
        } catch (TimeoutException e) {
            throw new NoAnswer("did not answer within " + allowanceNanos / 1_000_000 + " ms");
        } catch (ExecutionException e) {
            errors.accept(e.getCause());
            throw new NoAnswer("threw " + Failures.reason(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoAnswer("was not waited for, because the agent's thread was interrupted");
        } finally {
            lastWaitEndNanos = clock.getAsLong();
            allowanceNanos = Math.max(0, allowanceNanos - (lastWaitEndNanos - beganNanos));
        }
    }

    /** Warns the operator, at most once a minute. */
    synchronized void report(String sentence) {
        long nowNanos = clock.getAsLong();
        if (nowNanos - nextReportNanos >= 0) {
            nextReportNanos = nowNanos + REPORT_NANOS;
            warnings.accept(sentence);
        }
    }

    /** The module gave no usable answer. The message continues a sentence whose subject is the module. */
    static final class NoAnswer extends Exception {
        NoAnswer(String predicate) {
            super(predicate, null, false, false);
        }
    }
}
