package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.ChangeAction;
import dev.liveset.agent.step.Effect;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.replay.RecordedAgent;
import dev.liveset.runtime.RecorderMode;
import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.faults.AgentRestarts;
import dev.liveset.sim.faults.ManualVmActions;
import dev.liveset.sim.faults.MisconfiguredHosts;
import dev.liveset.sim.faults.Plot;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.replay.Recording;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.world.SimPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts that went through random faults decide the same again, from any moment at which a file of their recording begins. */
@Tag("slow")
class ReplayDeterminismTest {
    private static final int SCHEDULES = Math.max(3, Campaign.share(12));
    private static final long FILE_NANOS = 7_000_000_000L;

    @TempDir
    Path directory;

    private long steps;
    private long fences;
    private long starts;
    private int later;
    private int newDisks;

    @Test
    void shouldDecideTheSameAgainFromAnyBeginning() throws Exception {
        for (int seed = 0; seed < SCHEDULES; seed++) {
            RecorderMode mode = seed % 2 == 0 ? RecorderMode.WITHOUT_NAMES : RecorderMode.EVERYTHING;
            PoolConfig pool = SimPools.fast(2 + seed % 3);
            Path folder = Files.createDirectory(directory.resolve("seed" + seed));
            Schedule drawn = Schedule.random(pool, SimSettings.rough(), seed);
            record(AgentRestarts.join(MisconfiguredHosts.join(ManualVmActions.join(drawn))), mode, folder);
            replayAll(folder);
        }
        assertTrue(later > SCHEDULES, later + " files that do not begin with a life");
        assertTrue(fences > 0, "no host fenced itself");
        assertTrue(starts > 0, "no VM was started");
        assertTrue(steps > 1_000L * SCHEDULES, steps + " steps");
    }

    @Test
    void shouldReplayAChangeOfThePoolAndTheReplacementOfItsStatefile() throws IOException {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "3 enable-ha",
                "10 stretch-timings 120",
                // Some of the recording's files begin during one of the replacements.
                "40 lose-statefile for 20",
                "72 lose-statefile for 20",
                "104 lose-statefile for 20",
                "130 expect-online all");
        Schedule schedule = new Schedule(
                SimPools.fast(2), SimSettings.calm(), 1, Plot.SCATTERED, Timeline.parse(timeline, 2), 130_000_000_000L);

        record(schedule, RecorderMode.WITHOUT_NAMES, directory);
        replayAll(directory);

        assertEquals(6, newDisks);
    }

    /** The master's notes are text, which a recording without names must not replace. */
    @Test
    void shouldReplayAnAutomaticRebalancingWithoutNames() throws IOException {
        List<String> timeline = List.of(
                "0 live-moves",
                "0 migration-time 15000",
                "0 power-on h1",
                "0 power-on h2",
                "3 enable-ha",
                "3 define-vm 1",
                "3 start-vm 1 h1",
                "3 define-vm 2",
                "3 start-vm 2 h1",
                "360 expect-vm 1 h2");
        Schedule schedule = new Schedule(
                SimPools.fast(2), SimSettings.calm(), 1, Plot.SCATTERED, Timeline.parse(timeline, 2), 361_000_000_000L);
        PoolCommand turnOn = PoolCommand.editPool(new Attributes("rebalance=auto"));

        record(
                schedule,
                RecorderMode.WITHOUT_NAMES,
                directory,
                pool -> pool.queue().at(20_000_000_000L, () -> pool.operator().give(turnOn, FILE_NANOS)));

        replayAll(directory);
    }

    @Test
    void shouldHideWhatKeepsAVmFromMigratingAndDecideTheSame() throws IOException {
        List<String> timeline = List.of(
                "0 live-moves", "0 power-on h1", "0 power-on h2", "3 enable-ha", "3 define-vm 1", "3 start-vm 1 h1");
        Schedule schedule = new Schedule(
                SimPools.fast(2), SimSettings.calm(), 1, Plot.SCATTERED, Timeline.parse(timeline, 2), 45_000_000_000L);
        for (RecorderMode mode : List.of(RecorderMode.EVERYTHING, RecorderMode.WITHOUT_NAMES)) {
            Path folder = Files.createDirectory(directory.resolve(mode.name()));
            record(schedule, mode, folder, pool -> {
                pool.queue().at(20_000_000_000L, () -> report(pool, new VmMobility("payroll is saved", "")));
                pool.queue().at(25_000_000_000L, () -> report(pool, new VmMobility("", "payroll has a dongle")));
                pool.queue().at(30_000_000_000L, () -> pool.operator().give(PoolCommand.maintenance(0), FILE_NANOS));
            });

            replayAll(folder);
            assertEquals(mode == RecorderMode.EVERYTHING, mentions(folder, "payroll"), mode::name);
        }
    }

    private static void report(SimPool pool, VmMobility mobility) {
        VmRecord vm = pool.changes().table().vms().get(0);
        Attributes note = new Attributes(MobilityNote.KEY + "=" + MobilityNote.format(vm.assignment(), mobility));
        pool.operator().give(PoolCommand.edit(vm.withAttributes(note), Set.of(VmSetting.ATTRIBUTES)), FILE_NANOS);
    }

    private static boolean mentions(Path folder, String word) throws IOException {
        List<Object> seen = new ArrayList<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.filter(Files::isRegularFile).toList()) {
                Recording.read(path).replay((at, event, effects) -> seen.add(event + " " + effects));
            }
        }
        return seen.toString().contains(word);
    }

    private void record(Schedule schedule, RecorderMode mode, Path folder) {
        record(schedule, mode, folder, pool -> {});
    }

    private void record(Schedule schedule, RecorderMode mode, Path folder, Consumer<SimPool> setUp) {
        List<RecordedAgent> agents = new ArrayList<>();
        try (SimPool pool = new SimPool(schedule.pool(), schedule.settings(), schedule.seed(), false)) {
            pool.births().watchBy((agent, config, settings) -> {
                Path own = folder.resolve("host" + config.self());
                own.toFile().mkdir();
                RecordedAgent recorded = new RecordedAgent(own, agent, config, settings, true, mode, FILE_NANOS);
                agents.add(recorded);
                return recorded::step;
            });
            ActionRunner actions = new ActionRunner(pool, Checkers.watch(pool), schedule.endOfFaultsNanos());
            for (SimAction action : schedule.actions()) {
                pool.queue().at(action.atNanos(), () -> actions.run(action));
            }
            setUp.accept(pool);
            pool.runUntil(schedule.endOfFaultsNanos());
            assertNull(pool.claims().violation());
        }
        agents.forEach(RecordedAgent::close);
    }

    private void replayAll(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.filter(Files::isRegularFile).sorted().toList()) {
                later += path.toString().endsWith("-1.lvr") ? 0 : 1;
                Recording recording = Recording.read(path);
                assertTrue(recording.canCheckDecisions(), path::toString);
                Recording.Outcome outcome = recording.replay((at, event, effects) -> {
                    for (Effect effect : effects) {
                        fences += effect instanceof Effect.SelfFence ? 1 : 0;
                        starts += effect instanceof Effect.StartVm ? 1 : 0;
                        newDisks += usesNewDisk(effect) ? 1 : 0;
                    }
                });
                assertNull(outcome.failure(), path::toString);
                assertNull(outcome.differs(), () -> path + " differs after " + outcome.steps() + " steps");
                steps += outcome.steps();
            }
        }
    }

    private static boolean usesNewDisk(Effect effect) {
        return effect instanceof ChangeAction.DiskWork work && work.step() == ChangeAction.DiskWork.Step.USE;
    }

    @Test
    void shouldRefuseWhatIsDamagedAndReadWhatCameToTheDisk() throws Exception {
        record(Schedule.random(SimPools.fast(2), SimSettings.rough(), 3), RecorderMode.WITHOUT_NAMES, directory);
        Path path = Recording.ofLastLife(directory.resolve("host0")).get(0);
        long whole = Recording.read(path).replay((at, event, effects) -> {}).steps();
        byte[] bytes = Files.readAllBytes(path);
        long most = -1;
        for (int length = 0; length < bytes.length; length += 1 + bytes.length / 40) {
            Path cut = Files.write(directory.resolve("cut.lvr"), java.util.Arrays.copyOf(bytes, length));
            long read = stepsOf(cut);
            assertTrue(read >= most, "a longer file has fewer steps");
            most = read;
        }
        assertTrue(most > 0 && most < whole, most + " of " + whole);
        for (int at = 0; at < bytes.length; at += 1 + bytes.length / 40) {
            byte[] changed = bytes.clone();
            changed[at] ^= 0x20;
            assertTrue(stepsOf(Files.write(directory.resolve("changed.lvr"), changed)) <= whole);
        }
        assertEquals(whole, stepsOf(path));
    }

    /** -1 when the file is refused with a sentence. */
    private static long stepsOf(Path path) throws IOException {
        try {
            Recording.Outcome outcome = Recording.read(path).replay((at, event, effects) -> {});
            assertNull(outcome.differs());
            assertNull(outcome.failure());
            return outcome.steps();
        } catch (dev.liveset.LivesetException e) {
            assertTrue(e.getMessage().endsWith("."), e::getMessage);
            return -1;
        }
    }
}
