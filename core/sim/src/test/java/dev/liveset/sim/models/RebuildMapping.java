package dev.liveset.sim.models;

import dev.liveset.HostSet;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.sim.models.Lines.Wide;
import dev.liveset.statefile.sections.HostSection;
import java.util.List;

/** The actions of rebuild.pml: a new incarnation compares its own data with its mark, and lists the hosts it awaits. */
final class RebuildMapping implements Mapping {
    private final AgentConfig config;
    private final Manifest remembered;
    private final QuorumView quorum;
    private final Lines lines;
    private Wide section = Wide.ZERO;
    private Manifest found;
    private boolean hasWritten;

    RebuildMapping(AgentConfig config, HighWaterMark mark, QuorumView quorum) {
        this.config = config;
        this.quorum = quorum;
        remembered = config.resumed() == null ? mark.manifest() : null;
        lines = new Lines(config.self(), "rebuild");
    }

    @Override
    public void onStep(long nowNanos, Event event, List<Effect> effects) {
        int self = config.self();
        if (event instanceof Event.StatefileRead read
                && read.snapshot().status[self].usable()) {
            HostSection own = read.snapshot().section[self];
            Wide shown = new Wide(own.incarnation, own.regionSequence);
            section = shown.compareTo(section) > 0 ? shown : section;
        } else if (event instanceof Event.RegionRead read
                && read.host() == self
                && read.content() instanceof Manifest manifest) {
            found = manifest;
        }
        for (var effect : effects) {
            if (effect instanceof Effect.WriteManifest write) {
                onWrite(write.manifest());
            }
        }
    }

    private void onWrite(Manifest manifest) {
        // A blank manifest may come from formatting, which the model does not have.
        if (!hasWritten && remembered != null && found != null && found.incarnation() > 0) {
            lines.add(
                    "compare",
                    section,
                    version(found),
                    version(remembered),
                    config.pool().countedHosts());
        }
        hasWritten = true;
        long seen = HostSet.EMPTY;
        for (int host = 0; host < config.pool().hostCount(); host++) {
            seen |= quorum.movedNanos(host) == Sightings.NEVER ? HostSet.EMPTY : HostSet.of(host);
        }
        lines.add("present", seen);
        lines.add("LIST", manifest.rolledBack());
    }

    private static Wide version(Manifest manifest) {
        return new Wide(manifest.incarnation(), manifest.sequence());
    }

    @Override
    public void appendTo(StringBuilder trace) {
        lines.appendTo(trace);
    }
}
