package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.internal.Phase;
import dev.liveset.runtime.RecordingWatchdog;
import dev.liveset.runtime.SwitchedVdi;
import dev.liveset.runtime.state.IncarnationFile;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.StateFiles;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartOrResumeTest {
    private static final HostId SELF = new HostId("1".repeat(32));
    private static final UUID BOOT = new UUID(1, 1);
    private static final long INCARNATION = 7;
    private static final PoolConfig POOL = new PoolConfig(
            "Lab",
            new Generation("a".repeat(32)),
            List.of(new HostConfig(SELF, "lab1", List.of())),
            Timings.builder().build(),
            PoolConfig.Mode.STRICT);

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @TempDir
    Path directory;

    /** @param write the method of {@link StateFiles} after which the first successor dies */
    @ParameterizedTest
    @ValueSource(strings = {"note", "replace"})
    void shouldResumeAfterASecondCrashDuringTheTakeover(String write) {
        RecordingWatchdog watchdog = new RecordingWatchdog();
        watchdog.isLeftRunning = true;
        HostSpec spec = new HostBuilder()
                .pool(POOL, SELF)
                .statefile(new SwitchedVdi(4096))
                .heartbeat(new QuietChannel())
                .watchdog(watchdog)
                .clock(() -> 1)
                .stateDirectory(directory)
                .resumesFrom(directory)
                .spec();
        RealMachine machine = new RealMachine(spec);
        try (StateFiles files = machine.stateFiles()) {
            new IncarnationFile(files).next(INCARNATION, BOOT);
            new ResumeNotes().begin(files, POOL, BOOT, INCARNATION, armedAndOnline());

            StateFiles dying = dyingAfter(write, files);
            assertThrows(
                    Crash.class, () -> StartOrResume.begin(spec, machine, dying, new IncarnationFile(dying), BOOT));

            StartOrResume next = StartOrResume.begin(spec, machine, files, new IncarnationFile(files), BOOT);
            assertTrue(next.resumes());
            assertEquals(INCARNATION, next.start().incarnation());
        }
    }

    private static ResumeRecord armedAndOnline() {
        ResumeRecord note = new ResumeRecord();
        note.successions = -1;
        note.deadlineNanos = 2;
        note.said.phase = Phase.STARTED.ordinal();
        note.said.currentLiveset = HostSet.of(0);
        return note;
    }

    private StateFiles dyingAfter(String write, StateFiles files) {
        return (StateFiles) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateFiles.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(files, arguments);
                    if (method.getName().equals(write)) {
                        throw new Crash();
                    }
                    return result;
                });
    }
}
