package dev.liveset.sim.models;

import dev.liveset.HostSet;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.sim.models.Lines.Wide;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.List;

/** The actions of lock.pml: the agent grants and requests the master lock, and considers itself master. */
final class LockMapping implements Mapping {
    private final int self;
    private final long peers;
    private final QuorumView quorum;
    private final Lines lines;
    private final Wide[] newest = new Wide[HostSet.MAX_HOSTS];
    private long liveset;
    private long grants;
    private boolean request;
    private boolean isMaster;

    LockMapping(AgentConfig config, QuorumView quorum) {
        this.quorum = quorum;
        self = config.self();
        peers = HostSet.without(config.pool().allHosts(), self);
        lines = new Lines(self, "lock");
        grants = config.resumed() == null ? peers : config.resumed().lockGrants & peers;
        lines.add("grants", grants);
        if (config.resumed() != null) {
            onLiveset(config.resumed().said.currentLiveset);
            lines.add("withdraw");
        }
    }

    @Override
    public void onStep(long nowNanos, Event event, List<Effect> effects) {
        int before = lines.size();
        if (event instanceof Event.StatefileRead read) {
            onRead(read.snapshot());
        }
        onLiveset(quorum.currentLiveset());
        for (long rest = (grants ^ quorum.lockGrants()) & peers; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            lines.add(HostSet.contains(grants, host) ? "REVOKE" : "GRANT", host);
        }
        grants = quorum.lockGrants();
        if (request != quorum.lockRequest()) {
            request = !request;
            lines.add(request ? "REQUEST" : "withdraw");
        }
        if (quorum.master() == self && (!isMaster || lines.size() > before)) {
            lines.add("MASTER");
        }
        isMaster = quorum.master() == self;
    }

    private void onLiveset(long next) {
        if (liveset != next) {
            liveset = next;
            lines.add("liveset", next);
        }
    }

    private void onRead(StatefileSnapshot read) {
        for (long rest = peers; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            HostSection section = read.section[host];
            if (isCurrent(read, host)) {
                boolean isNew = noteVersion(host, section);
                // A section that is starting says nothing about an incarnation that is still in the liveset.
                if (HostSet.contains(section.currentLiveset | ~liveset, host)) {
                    lines.add("peer-lock", host, section.lockRequest, section.lockGrant & 0xFF, isNew);
                }
            }
        }
        if (isCurrent(read, self) && noteVersion(self, read.section[self])) {
            lines.add("own-lock", read.section[self].lockRequest);
        }
    }

    private boolean isCurrent(StatefileSnapshot read, int host) {
        HostSection section = read.section[host];
        return read.status[host].usable()
                && section.incarnation <= quorum.incarnation(host)
                && (newest[host] == null || quorum.isNewest(host, section));
    }

    /** Returns whether the section has changed since an earlier read. */
    private boolean noteVersion(int host, HostSection section) {
        Wide before = newest[host];
        newest[host] = new Wide(section.incarnation, section.longSequence);
        return before != null && !before.equals(newest[host]);
    }

    @Override
    public void appendTo(StringBuilder trace) {
        lines.appendTo(trace);
    }
}
