package dev.liveset.tools.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecordingTimelineTest {
    private static final ZonedDateTime BEGAN = ZonedDateTime.parse("2026-01-31T08:03:00+01:00");
    private static final VmId WEB = new VmId(0, 1);

    private final RecordingTimeline timeline =
            new RecordingTimeline(List.of("h1", "h2"), 0, BEGAN, text -> text.replace("~1", "web"));

    private void at(int seconds, PoolEvent event) {
        timeline.take(
                BEGAN.toInstant().plusSeconds(seconds),
                new Event.StatefileReadFailed(""),
                List.of(new Effect.Notify(event)));
    }

    private static PoolEvent status(long liveset, int assigned, ClaimState... here) {
        Permit permit = new Permit(64, 2 - assigned, assigned, 5);
        VmRecord vm = VmRecord.agile(WEB, "~1", 64, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(permit);
        PoolTable table = new PoolTable(
                64, 1, true, 0, List.of(), List.of(vm), false, PoolIntent.NONE, Attributes.NONE, List.of());
        List<Claim> claims =
                Stream.of(here).map(state -> new Claim(WEB, permit, state)).toList();
        return new PoolEvent.StatusChanged(new PoolStatus(
                0,
                Phase.STARTED,
                PoolState.ACTIVE,
                liveset,
                liveset,
                liveset,
                liveset,
                0,
                true,
                false,
                0,
                true,
                1,
                0,
                table,
                claims,
                true));
    }

    @Test
    void shouldCountDowntimeFromTheLastSignOfLifeUntilTheVmIsRunning() {
        at(23, status(0b11, 1)); // The recording began while the pool was running, so this is its first status.
        Evidence silence = new Evidence("h2", "", List.of(new Evidence.Age(Evidence.Channel.NETWORK, 18_000, 12_000)));
        at(29, new PoolEvent.HostRemoved(new Verdict(VerdictCode.HOST_REMOVED, 1, List.of(silence)), 5));
        at(29, status(0b01, 1));
        at(30, status(0b01, 0, ClaimState.CLAIMED));
        at(32, status(0b01, 0, ClaimState.RUNNING));
        Incident incident = timeline.incident(BEGAN.toInstant().plusSeconds(40));

        assertEquals("One VM ran again after 21.0 s of downtime: web.", new Downtimes(incident.bars(), 0).summary());
        String html = IncidentPage.html("", List.of(incident));
        assertTrue(html.contains("08:03:11.0 to 08:03:40.0: h2 off"), html);
    }
}
