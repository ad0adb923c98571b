package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.runtime.threads.AgentThread;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ProcessCareTest {
    /** Fields of {@code stat}. The scheduling policy is 0 for a normal thread, and 2 for SCHED_RR. */
    private static final int NICE = 19;

    private static final int POLICY = 41;

    @Test
    void shouldRunTheCallingThreadFirstAndNoOtherOrSayWhyNot() throws Exception {
        AtomicReference<Optional<String>> refused = new AtomicReference<>();
        int[] policy = {-1};
        Thread lane = new Thread(() -> {
            refused.set(ProcessCare.runFirst(1));
            policy[0] = statOfThread(POLICY);
        });
        lane.start();
        lane.join();
        assertEquals(refused.get().isEmpty() ? 2 : 0, policy[0]);
        refused.get().ifPresent(why -> assertTrue(why.contains("LimitRTPRIO=1"), why));
        assertEquals(0, statOfThread(POLICY));
        assertThrows(IllegalArgumentException.class, () -> ProcessCare.runFirst(0));
    }

    @Test
    void shouldStartVmsAsOrdinaryProcessesFromAThreadThatRunsFirst() throws Exception {
        AtomicReference<String> told = new AtomicReference<>();
        Thread lane = new Thread(() -> {
            ProcessCare.runFirst(1);
            told.set(policyOfAChild());
        });
        lane.start();
        lane.join();
        assertEquals("0", told.get());
    }

    /** Linux would give them the nice value 0. A positive one shows that without privileges. */
    @Test
    void shouldGiveTheThreadsOfAnAgentThatRunsFirstTheNiceValueOfTheProcess() throws Exception {
        BlockingQueue<Integer> found = new LinkedBlockingQueue<>();
        Runnable report = () -> found.add(statOfThread(NICE));
        FutureTask<Thread> host = new FutureTask<>(() -> {
            String thread =
                    Path.of("/proc/thread-self").toRealPath().getFileName().toString();
            assertEquals(
                    0, new ProcessBuilder("renice", "19", "-p", thread).start().waitFor());
            return AgentThread.start("h1", () -> {
                ProcessCare.runFirst(1);
                DaemonThreads.startOnce("once", report, null);
                DaemonThreads.pool("limited", 1, 1).execute(report);
                DaemonThreads.growing("growing").execute(report);
            });
        });
        new Thread(host).start();
        host.get().join();

        assertEquals(List.of(19, 19, 19), List.of(found.take(), found.take(), found.take()));
    }

    /** The 41st word of its status; its name has no blank. */
    private static String policyOfAChild() {
        try {
            Process child = new ProcessBuilder("cat", "/proc/self/stat").start();
            return new String(child.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).split(" ", -1)[40];
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void shouldBeKilledLaterThanOthersOrSayWhyNot() throws Exception {
        Path score = Path.of("/proc/self/oom_score_adj");
        String before = Files.readString(score).strip();
        Optional<String> refused = ProcessCare.outliveOthers(Integer.parseInt(before)); // What it is: nothing to undo.
        assertEquals(Optional.empty(), refused);
        assertEquals(before, Files.readString(score).strip());
        assertThrows(IllegalArgumentException.class, () -> ProcessCare.outliveOthers(-1001));
    }

    @Test
    void shouldCountTheTimeSinceBootWithEverySuspensionInIt() {
        BootClock clock = new BootClock();
        long before = System.nanoTime();
        long first = clock.getAsLong();
        long second = clock.getAsLong();
        long after = System.nanoTime();
        assertTrue(second >= first && second - first <= after - before);
        assertTrue(first >= before, "less than without suspensions");
    }

    private static int statOfThread(int field) {
        try {
            String stat = Files.readString(Path.of("/proc/thread-self/stat"));
            return Integer.parseInt(stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1)[field - 3]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
