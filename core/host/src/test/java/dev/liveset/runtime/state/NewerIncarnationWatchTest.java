package dev.liveset.runtime.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.HostId;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewerIncarnationWatchTest {
    private final List<Long> skipped = new ArrayList<>();
    private final List<Event> passed = new ArrayList<>();
    private final NewerIncarnationWatch later =
            new NewerIncarnationWatch(1, new HostId("1".repeat(32)), 50, skipped::add, passed::add);

    private static Event section(long incarnation) {
        StatefileSnapshot snapshot = new StatefileSnapshot();
        snapshot.status[1] = SectionStatus.VALID;
        snapshot.section[1].incarnation = incarnation;
        return new Event.StatefileRead(snapshot);
    }

    private static Event manifest(int host, long incarnation) {
        Manifest manifest = new Manifest(
                host,
                incarnation,
                1,
                0,
                0,
                false,
                0,
                0,
                0,
                List.of(),
                List.of(),
                0,
                false,
                false,
                List.of(),
                0,
                false,
                false,
                Manifest.Fitness.FIT);
        return new Event.RegionRead(host, RegionKind.MANIFEST, 0, RegionStatus.VALID, manifest);
    }

    @Test
    void shouldNoteALaterStartThatOnlyTheManifestKnows() {
        later.accept(section(40));
        later.accept(manifest(0, 90));
        later.accept(manifest(1, 80));
        later.accept(manifest(1, 50)); // its own by now
        assertEquals(List.of(80L), skipped);
        assertEquals(4, passed.size());
    }

    @Test
    void shouldNoteTheLatestOne() {
        later.accept(section(100));
        later.accept(manifest(1, 80));
        assertEquals(List.of(100L), skipped);
    }
}
