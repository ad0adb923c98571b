package dev.liveset.sim.replay;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.ConfigRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Reads files that the releases from 0.3.0 on wrote; never regenerate them. If a change breaks this test, see
 * FORMATS.md, "Recordings from earlier releases".
 */
class ReleasedRecordingsTest {
    private static final Path FILES = Path.of("src/test/resources/dev/liveset/replay");
    private static final VmId VM = new VmId(0x0123456789abcdefL, 0xfedcba9876543210L);

    @Test
    void shouldGiveEachMessageThatWasStoredInsideAnotherItsOwnType() throws IOException {
        Recording recording = Recording.read(FILES.resolve("0.7.0/rare-events/recording-7-1.lvr"));
        assertFalse(recording.canCheckDecisions());

        List<Event> seen = events(recording);
        PoolConfig held = ((ChangeInput.Records) seen.get(seen.size() - 2))
                .changed()
                .get(1)
                .held();
        assertIterableEquals(recording.pool().hosts(), held.hosts());

        List<Event> expected = new ArrayList<>();
        commands().forEach(one -> expected.add(new Event.CommandGiven(expected.size(), new Command.ForPool(one), 9L)));
        PoolCommand on = new PoolCommand.HostOn(1);
        expected.addAll(List.of(
                new Event.Forwarded(CommandPacket.of(1, 0, 7, 1, CommandPacket.Ticket.NONE, on)),
                new Event.Probed(1, new Probe.Result(Probe.Outcome.FAILED, "silent")),
                new Event.HealthChecked(2, Event.Health.FAILED, "ill"),
                new Event.LossHandled(new BootRecord(1, 2, 3, BootRecord.End.WATCHDOG, false)),
                new Event.VmStarted(VM, 3, CallOutcome.FAILED, "locked", true),
                new ChangeInput.YieldMaster(4, 5),
                new ChangeInput.Records(Map.of(1, new ConfigRecord(0, held, null, 0))),
                new Event.SuspensionWanted(6, 7)));
        assertIterableEquals(expected, seen);
    }

    private static List<Event> events(Recording recording) {
        List<Event> seen = new ArrayList<>();
        recording.replay((at, event, effects) -> seen.add(event));
        return seen;
    }

    private static Stream<PoolCommand> commands() {
        Attributes rack = new Attributes("rack=a");
        VmRecord vm = new VmRecord(
                VM,
                "Datenbank ä",
                4096,
                VmRecord.Protection.BEST_EFFORT,
                -1,
                500,
                5,
                3,
                true,
                true,
                null,
                null,
                true,
                VmRecord.Hold.NONE,
                Attributes.NONE);
        return Stream.of(
                new PoolCommand.EnableHa(true),
                new PoolCommand.EnableHa(false),
                new PoolCommand.SetHostFailuresToTolerate(-3),
                new PoolCommand.DefineVm(vm),
                new PoolCommand.DefineVm(vm.withAttributes(rack)),
                new PoolCommand.AddVm(vm),
                new PoolCommand.AddVm(vm.withAttributes(rack)),
                new PoolCommand.Protect(vm),
                new PoolCommand.Protect(vm.withAttributes(rack)),
                new PoolCommand.EditVm(vm, Set.of(VmSetting.MEMORY)),
                new PoolCommand.EditVm(vm.withAttributes(rack), Set.of(VmSetting.ORDER, VmSetting.ATTRIBUTES)),
                new PoolCommand.EditHost(2, rack),
                new PoolCommand.EditPool(rack),
                new PoolCommand.EditPool(Attributes.NONE),
                new PoolCommand.Maintenance(2, false, false),
                new PoolCommand.Maintenance(2, true, false),
                new PoolCommand.LeaveForReboot(2),
                new PoolCommand.HostOn(2),
                new PoolCommand.PoolOff(),
                new PoolCommand.PoolOn(),
                new PoolCommand.RemoveVm(VM),
                new PoolCommand.StartVm(VM, -1),
                new PoolCommand.ShutdownVm(VM),
                new PoolCommand.MoveVm(VM, 2),
                new PoolCommand.ConfirmHostDead(2, 1_700_000_000_000L));
    }
}
