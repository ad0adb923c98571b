package dev.liveset.member.support;

import static dev.liveset.LivesetException.invalid;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.client.Channel;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class RetriesTest implements Background {
    private final Retries retries = new Retries(this);
    private final List<Long> warnedSeconds = new ArrayList<>();
    private long seconds;

    @Override
    public long nanoTime() {
        return Duration.ofSeconds(seconds).toNanos();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean hasEnded() {
        return false;
    }

    @Override
    public Logger log() {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, (self, method, arguments) -> {
                    assertEquals("warn", method.getName());
                    warnedSeconds.add(seconds);
                    return null;
                });
    }

    private void failUntil(long endSeconds) {
        for (; seconds < endSeconds; seconds++) {
            retries.onFailure("The journal cannot be read", Channel.silent(new IOException("it is too large")));
        }
    }

    @Test
    void shouldWarnOfReadsThatHaveFailedForAMinuteAndThenRarely() {
        failUntil(50);
        retries.onSuccess();
        assertEquals(Optional.empty(), retries.problem());

        failUntil(800);

        assertEquals(List.of(110L, 710L), warnedSeconds);
        assertTrue(retries.problem().orElseThrow().contains("it is too large"));
    }

    @Test
    void shouldWarnAtOnceOfWhatWaitingCannotRepair() {
        retries.onFailure("The journal cannot be read", invalid("The cursor is of another pool."));

        assertEquals(List.of(0L), warnedSeconds);
    }
}
