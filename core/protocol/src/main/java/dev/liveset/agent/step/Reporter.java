package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.agent.checks.HealthCheck;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.SeenHost;
import java.util.ArrayList;
import java.util.List;

/** Remembers the health that each peer reports in its heartbeats, and builds a {@link LivesetReport} on request. */
final class Reporter {
    private final RendezvousQuorum quorum;
    private final HeartbeatSchedule beats;
    private final HealthCheck health;
    private final StatefileIntake intake;
    private final int self;
    private final int hostCount;
    private final String[] errString = new String[HostSet.MAX_HOSTS];
    private final int[] sinceAgentRestartMillis = new int[HostSet.MAX_HOSTS];
    private long corrupted;
    private long ill;

    Reporter(
            AgentConfig config,
            RendezvousQuorum quorum,
            HeartbeatSchedule beats,
            HealthCheck health,
            StatefileIntake intake) {
        this.quorum = quorum;
        this.beats = beats;
        this.health = health;
        this.intake = intake;
        this.self = config.self();
        this.hostCount = config.pool().hostCount();
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            errString[host] = "";
            sinceAgentRestartMillis[host] = -1;
        }
    }

    void onPacket(HeartbeatMessage beat) {
        int host = beat.hostIndex;
        errString[host] = beat.errString;
        sinceAgentRestartMillis[host] = beat.sinceAgentRestartMillis;
        boolean isIll = !beat.errString.isEmpty() || beat.sinceAgentRestartMillis >= 0;
        ill = isIll ? HostSet.with(ill, host) : HostSet.without(ill, host);
        corrupted = beat.sfCorrupted ? HostSet.with(corrupted, host) : HostSet.without(corrupted, host);
    }

    /** Returns the hosts whose last heartbeat reported an unhealthy management agent. */
    long ill() {
        return ill;
    }

    /** Returns a newly allocated report of everything that this host knows. */
    LivesetReport report(long nowNanos, PoolStatus status, long stalePackets) {
        List<HostReport> hosts = new ArrayList<>();
        for (int host = 0; host < hostCount; host++) {
            hosts.add(host == self ? own(nowNanos, status) : peer(nowNanos, host));
        }
        return new LivesetReport(status, hosts, stalePackets, intake.olderSections());
    }

    private HostReport own(long nowNanos, PoolStatus status) {
        return new HostReport(
                Publisher.ageMillis(nowNanos, quorum.movedNanos(self)),
                Publisher.ageMillis(nowNanos, beats.regularNanos()),
                health.sinceRestartMillis(nowNanos),
                health.errString(),
                quorum.hbdomain(),
                quorum.hbdomain(),
                quorum.sfdomain(),
                quorum.sfdomain(),
                status.online() && quorum.statefileAccess(),
                intake.corrupted(),
                false);
    }

    private HostReport peer(long nowNanos, int host) {
        SeenHost seen = quorum.seen(host);
        boolean member = HostSet.contains(quorum.currentLiveset(), host);
        boolean read = member && HostSet.contains(quorum.sfdomain(), host);
        int heard = Publisher.ageMillis(nowNanos, quorum.heardNanos(host));
        int restart = sinceAgentRestartMillis[host];
        return new HostReport(
                Publisher.ageMillis(nowNanos, quorum.movedNanos(host)),
                heard,
                restart < 0 ? -1 : (int) Math.min(Integer.MAX_VALUE, (long) heard + restart),
                errString[host],
                member ? seen.heardHbdomain() : 0,
                read ? seen.readHbdomain() : 0,
                member ? seen.heardSfdomain() : 0,
                read ? seen.readSfdomain() : 0,
                // As in xhad's report, every member counts as having the statefile unless rule 2 is in effect.
                member && (!quorum.sr2() || HostSet.contains(seen.heardSfdomain(), host)),
                HostSet.contains(corrupted, host),
                HostSet.contains(intake.releases().older(), host));
    }
}
