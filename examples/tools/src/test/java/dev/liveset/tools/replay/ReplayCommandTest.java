package dev.liveset.tools.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.SearchingPlanner;
import dev.liveset.replay.HostRecorder;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.world.SimPool;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ReplayCommandTest {
    /** State directories that release 0.1.0 wrote. */
    private static final Path RELEASED = Path.of("../../core/sim/src/test/resources/dev/liveset/replay/0.1.0");

    @TempDir
    private Path directory;

    @Test
    void shouldShowTheInputsOfAnEarlierReleaseAndSayThatNothingWasChecked() {
        String output = replay("everything");
        assertContains(output, "replay it with Liveset 0.1.0-SNAPSHOT.");
        assertContains(output, "00:00:04.6 statefile: pool state active, master h1");
        assertContains(output, "00:00:06.1 start of vm1: timed out (simulated loss of the connection)");
        assertContains(output, "00:00:09.2 heartbeat of h3: none for 1.0 s");
        assertContains(output, "section of h1: incarnation 1780000002943, phase started, liveset h1 h2, hears");
        assertContains(output, "The decisions of 755 steps were not checked.");
        assertFalse(output.contains("matched the recording"), output);
    }

    @Test
    void shouldDrawTheInputsOnTheTimeline() throws IOException {
        replay("everything/recording-1780000002943-1.lvr");
        assertContains(Files.readString(directory.resolve("timeline.html")), "start of vm1: timed out");
    }

    @Test
    void shouldShowPseudonymsWhereNamesWereNotRecorded() {
        assertContains(replay("without-names"), "command: MoveVm[vm=~72da733c9ad5, toHost=0, force=false]");
    }

    @Test
    void shouldShowRareEvents() {
        String output = replay("rare-events");
        assertContains(output, "master region of h2: epoch 3, HA on, tolerates 1; confirmed dead: h2; VMs: db on h2");
        assertContains(output, "last words region of h2: CODE (evidence)");
        assertContains(output, "health check: not launched (no script)");
        assertContains(output, "PowerReport[status=FAILED, evidence=no answer]");
    }

    @Test
    void shouldRepeatTheDecisionsAboutAForwardedCommand() {
        record("10 forward-commands", "10 define-vm 1", "12 edit-twice 1 h2");
        String sender = replay(directory.resolve("h2"));
        assertContains(sender, "h2 to h1, command 1: EditVm");
        assertContains(sender, "h1 to h2, answer 1: done");
        assertContains(sender, "steps matched the recording.");
        assertContains(replay(directory.resolve("h1")), "h1 to h2, answer 1: done");
    }

    @Test
    void shouldRepeatTheDecisionsOfAPoolChange() {
        record("9 enable-ha", "13 move-statefile 10");
        String output =
                replay(directory.resolve("h1")) + replay(directory.resolve("h2")) + replay(directory.resolve("h3"));
        assertContains(output, "proposes configuration 1");
        assertContains(output, "agrees to configuration 1");
        assertContains(output, "configuration 1 is decided");
        assertContains(output, "switches to configuration 1");
        assertTrue(
                Pattern.compile("switches to configuration [2-9]")
                        .matcher(output)
                        .find(),
                output);
        assertFalse(output.contains("not checked"), output);
    }

    @Test
    @Tag("slow")
    void shouldRepeatTheReplacementOfALostStatefile() {
        record("9 enable-ha", "12 lose-statefile for 20");
        String output = replay(directory.resolve("h1"));
        assertContains(output, "replaces the lost statefile with ");
        assertFalse(output.contains("not checked"), output);
    }

    /** Runs three simulated hosts for 25 s. Each records into a directory that has its name. */
    private void record(String... lines) {
        List<String> timeline = new ArrayList<>(List.of("0 power-on h1", "1 power-on h2", "1 power-on h3"));
        timeline.addAll(List.of(lines));
        long endNanos = 25_000_000_000L;
        Map<Path, HostRecorder> recorders = new HashMap<>();
        try (SimPool pool = new SimPool(SimPools.fast(3), SimSettings.calm(), 1, false)) {
            pool.births().watchBy((agent, config, settings) -> {
                Path own = directory.resolve(config.pool().host(config.self()).name());
                own.toFile().mkdir();
                end(recorders.get(own));
                HostRecorder.Subject subject =
                        new HostRecorder.Subject(agent, config, settings, true, SearchingPlanner.class.getName(), "");
                HostRecorder recorder = new HostRecorder(own, subject, false, () -> 0, Assertions::fail);
                recorders.put(own, recorder);
                return recorder::step;
            });
            ActionRunner actions = new ActionRunner(pool, Checkers.watch(pool), endNanos);
            Timeline.parse(timeline, 3).forEach(action -> pool.queue().at(action.atNanos(), () -> actions.run(action)));
            pool.runUntil(endNanos);
        }
        recorders.values().forEach(ReplayCommandTest::end);
    }

    private static void end(HostRecorder recorder) {
        assertTrue(recorder == null
                || Assertions.assertDoesNotThrow(() -> recorder.end().await(1, TimeUnit.MINUTES)));
    }

    private String replay(String state) {
        return replay(RELEASED.resolve(state));
    }

    private String replay(Path state) {
        StringWriter out = new StringWriter();
        int code = new CommandLine(new ReplayCommand())
                .setOut(new PrintWriter(out))
                .execute(state.toString(), "--utc", "--timeline=" + directory.resolve("timeline.html"));
        assertEquals(0, code, out::toString);
        return out.toString();
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> part + " is missing from:\n" + text);
    }
}
