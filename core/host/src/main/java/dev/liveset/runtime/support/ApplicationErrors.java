package dev.liveset.runtime.support;

import dev.liveset.LivesetException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;

/**
 * Logs the exceptions that the application's code throws, and remembers the latest one of each call for a minute. An
 * exception that repeats is logged once a minute. Thread-safe.
 */
public final class ApplicationErrors {
    private static final long RECENT_NANOS = 60_000_000_000L;

    private record Entry(String sentence, long loggedNanos, long thrownNanos) {}

    private final BoundedLog log;
    private final LongSupplier clock;
    private final Map<String, Entry> byCall = new LinkedHashMap<>();

    public ApplicationErrors(BoundedLog log, LongSupplier clock) {
        this.log = log;
        this.clock = clock;
    }

    /** Makes a call, and reports its exception before passing it on. */
    public <T> T call(String call, Callable<T> body) throws Exception {
        try {
            return body.call();
        } catch (Exception | Error e) {
            threw(call, e);
            throw e;
        }
    }

    /** @param call the subject of a sentence, one of a fixed few */
    public synchronized void threw(String call, Throwable thrown) {
        String sentence = call + " failed: " + LivesetException.withCauses(thrown);
        long nowNanos = clock.getAsLong();
        Entry last = byCall.get(call);
        boolean repeats = last != null && last.sentence.equals(sentence) && nowNanos - last.loggedNanos < RECENT_NANOS;
        byCall.put(call, new Entry(sentence, repeats ? last.loggedNanos : nowNanos, nowNanos));
        if (!repeats) {
            log.warn(sentence, looksLikeABug(thrown) ? thrown : null);
        }
    }

    /** Only a bug needs its stack trace in the log. */
    private static boolean looksLikeABug(Throwable thrown) {
        return thrown instanceof Error || thrown instanceof RuntimeException && !(thrown instanceof LivesetException);
    }

    /** Remembers an exception that the caller has logged as an error. */
    public synchronized void logged(String text, Throwable thrown) {
        long nowNanos = clock.getAsLong();
        byCall.put("", new Entry(text + " " + LivesetException.withCauses(thrown), nowNanos, nowNanos));
    }

    /** Forgets the exception of a call that works again. */
    public synchronized void recovered(String call) {
        byCall.remove(call);
    }

    /** Describes the exceptions of the last minute. */
    public synchronized Optional<String> recent() {
        long nowNanos = clock.getAsLong();
        return byCall.values().stream()
                .filter(entry -> nowNanos - entry.thrownNanos < RECENT_NANOS)
                .map(Entry::sentence)
                .reduce((first, second) -> first + "; " + second);
    }
}
