package dev.liveset.sim.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.fencing.PowerReport;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.ConfirmedDead;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads files that release 0.1.0 wrote; never regenerate them. If a change breaks this test, see FORMATS.md,
 * "Recordings from earlier releases".
 */
class Release010RecordingTest {
    private static final Path FILES = Path.of("src/test/resources/dev/liveset/replay/0.1.0");

    /**
     * The files come from simulated hosts, so each one starts at wall-clock time 0. The expected values are what 0.1.0
     * reads from them.
     */
    @ParameterizedTest
    @CsvSource({
        "everything/recording-1780000002943-1.lvr, 0, 1780000002943, 521, 1970-01-01T00:00:11.855677149Z",
        "everything/recording-1780000002943-2.lvr, 0, 1780000002943, 231, 1970-01-01T00:00:05.251616147Z",
        "everything/recording-1780000002943-3.lvr, 0, 1780000002943, 3, 1970-01-01T00:00:00.025087873Z",
        "without-names/recording-1780000018589-1.lvr, 2, 1780000018589, 780, 1970-01-01T00:00:19.966524088Z",
        "without-names/recording-1780000018589-2.lvr, 2, 1780000018589, 107, 1970-01-01T00:00:02.435549250Z"
    })
    void shouldReadEveryEventButClaimNoDecision(String file, int host, long incarnation, int events, Instant end)
            throws IOException {
        Recording recording = Recording.read(FILES.resolve(file));
        assertEquals(
                List.of("h1", "h2", "h3"),
                recording.pool().names(recording.pool().allHosts()));
        assertEquals(host, recording.host());
        assertEquals(incarnation, recording.incarnation());
        assertEquals("0.1.0-SNAPSHOT", recording.release());
        assertFalse(recording.canCheckDecisions());

        List<Event> seen = new ArrayList<>();
        Recording.Outcome outcome = recording.replay((at, event, effects) -> {
            assertEquals(List.of(), effects);
            seen.add(event);
        });
        assertEquals(events, seen.size());
        assertEquals(new Recording.Outcome(0, end, null, null), outcome);
    }

    /** The agent in this file resumed an incarnation, in a pool whose third host had been removed. */
    @Test
    void shouldGiveMissingComponentsTheirDefaults() throws IOException {
        Recording recording = Recording.read(FILES.resolve("rare-events/recording-7-1.lvr"));
        assertEquals(Instant.parse("2026-09-23T09:20:35.144Z"), recording.began());
        assertEquals(0b011, recording.pool().countedHosts());
        List<Event> seen = new ArrayList<>();
        recording.replay((at, event, effects) -> seen.add(event));
        assertEquals(rareEvents(), seen);
    }

    /** Every event and command that 0.1.0 stored as an image. */
    private static List<Event> rareEvents() {
        VmId vm = new VmId(1, 2);
        Permit permit = new Permit(3, 4, 1, 5);
        VmRecord db = new VmRecord(
                vm,
                "db",
                512,
                VmRecord.Protection.RESTART,
                6,
                7,
                3,
                8,
                true,
                true,
                permit,
                null,
                true,
                VmRecord.Hold.NONE,
                Attributes.NONE);
        List<Claim> claims = List.of(new Claim(vm, permit, ClaimState.RUNNING));
        List<Answer> answers = List.of(new Answer(vm, permit, Answer.Kind.HALTED, "halted"));
        Manifest manifest = new Manifest(
                1,
                5,
                9,
                10,
                11,
                true,
                12,
                3,
                4096,
                claims,
                answers,
                13,
                true,
                true,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        PoolTable table = new PoolTable(
                3,
                4,
                true,
                1,
                List.of(new ConfirmedDead(1, 2)),
                List.of(db),
                true,
                PoolIntent.NONE,
                Attributes.NONE,
                List.of());
        LastWords lastWords = new LastWords(1, 5, 14, "CODE", "evidence");
        List<Event> events = new ArrayList<>(List.of(
                new Event.LinkChanged(false),
                new Event.WitnessChanged(true),
                new Event.StatefileReadFailed("timeout"),
                new Event.GlobalWritten(true),
                new Event.RegionRead(1, RegionKind.MANIFEST, 15, RegionStatus.VALID, manifest),
                new Event.RegionRead(1, RegionKind.MASTER, 16, RegionStatus.VALID_IN_ONE_SLOT, table),
                new Event.RegionRead(1, RegionKind.LAST_WORDS, 17, RegionStatus.VALID, lastWords),
                new Event.RegionRead(1, RegionKind.MANIFEST, 18, RegionStatus.UNREADABLE, null),
                new Event.RegionWritten(RegionKind.MANIFEST, 19, false),
                new Event.SectionOverwritten(1, true),
                new Event.WatchdogArmed(20, 21, true, ""),
                new Event.WatchdogDisarmed(true),
                new Event.VmsListed(Set.of(vm), List.of(new VmSight(vm, VmState.GONE, "gone"))),
                new Event.VmsListed(null),
                new Event.VmStarted(vm, 22, CallOutcome.RETURNED_LATE, "late", false),
                new Event.VmStopped(vm, 23, CallOutcome.DONE, ""),
                new Event.ReportWanted(24),
                new Event.HealthChecked(25, Event.Health.NOT_LAUNCHED, "no script"),
                new Event.ManagementRestarted(26, false, "no service"),
                new Event.PowerReported(1, 27, new PowerReport(PowerReport.Status.FAILED, "no answer"))));
        Stream.of(
                        new Command.ForPool(new PoolCommand.DefineVm(db)),
                        new Command.ForPool(new PoolCommand.StartVm(vm, 1)),
                        new Command.ForPool(new PoolCommand.MoveVm(vm, 0)),
                        new Command.ForPool(new PoolCommand.ShutdownVm(vm)),
                        new Command.ForPool(new PoolCommand.RemoveVm(vm)),
                        new Command.ForPool(new PoolCommand.EnableHa(true)),
                        new Command.ForPool(new PoolCommand.SetHostFailuresToTolerate(1)),
                        new Command.ForPool(new PoolCommand.ConfirmHostDead(1, 5)),
                        new Command.RequestMaster(true),
                        new Command.SetExcluded(true),
                        new Command.SetPoolState(PoolState.INVALID),
                        new Command.SetWeight(2),
                        new Command.Disarm(),
                        new Command.Leave(true, false))
                .forEach(command -> events.add(new Event.CommandGiven(events.size(), command)));
        return events;
    }
}
