package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlowChecksTest {
    private static final VmId VM = new VmId(0, 1);

    private final ArrayDeque<Runnable> running = new ArrayDeque<>();
    private long nowNanos;
    private final SlowChecks<String> checks = new SlowChecks<>(running::add, () -> nowNanos, 0);

    private Optional<String> ask(String files, String result) throws Exception {
        return checks.run(VM, files, () -> result);
    }

    @Test
    void shouldUseTheResultOfACheckThatEndsLate() throws Exception {
        assertEquals(Optional.empty(), ask("files", "first"));
        assertEquals(Optional.empty(), ask("files", "second"));
        nowNanos += SlowChecks.STUCK_NANOS - 1;
        assertFalse(checks.isStuck(VM));

        running.remove().run();
        assertEquals(Optional.of("first"), ask("files", "third"));
    }

    @Test
    void shouldNotUseALateResultForOtherFilesOrAfterANewerOne() throws Exception {
        ask("former files", "outdated");
        running.remove().run();
        assertEquals(Optional.empty(), ask("files", "older"));
        ask("files", "newer");
        running.removeLast().run();
        assertEquals(Optional.of("newer"), ask("files", "unused"));
        running.remove().run();
        assertEquals(Optional.empty(), ask("files", "next"));
    }

    @Test
    void shouldBeginNoThirdCheckAndCallTwoThatHangStuckUntilOneEnds() throws Exception {
        for (int attempt = 0; attempt < 5; attempt++) {
            ask("files", "passed");
        }
        assertEquals(2, running.size());
        nowNanos += SlowChecks.STUCK_NANOS;
        assertTrue(checks.isStuck(VM));

        running.forEach(Runnable::run);
        assertEquals(Optional.of("passed"), ask("files", "unused"));
        assertFalse(checks.isStuck(VM) || checks.isOverdue(VM));
    }

    @Test
    void shouldAnswerAtOnceWhatAQuickCheckReturnsOrThrows() throws Exception {
        SlowChecks<String> quick = new SlowChecks<>(Runnable::run, () -> 0, 0);
        assertEquals(Optional.of("passed"), quick.run(VM, "files", () -> "passed"));
        assertThrows(
                IOException.class,
                () -> quick.run(VM, "files", () -> {
                    throw new IOException("unreadable");
                }));
        assertFalse(quick.isOverdue(VM));
    }
}
