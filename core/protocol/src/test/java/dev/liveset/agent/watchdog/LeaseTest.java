package dev.liveset.agent.watchdog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.OutageFacts;
import dev.liveset.agent.step.ResumeRecord;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Edition;
import dev.liveset.quorum.membership.QuorumPools;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/** How far echoes extend the lease of host 0 of three. It last read back a write that started at time 0. */
public class LeaseTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long BOOT = 100;
    private static final long MEMBER = 0b111;
    private static final long STARTING = 0;

    /** With this evidence, the watchdog fires when the outage time has passed. */
    private static final long BOUND = TimingPresets.balanced().diskOutageNanos() - 16 * SECOND;

    private boolean online = true;
    private long liveset = 0b111;
    private long waiting;
    private long keptOut;
    private Lease lease = lease(PoolConfig.Mode.STRICT);
    private long now;

    @Test
    void shouldLastWhileEveryMemberEchoes() {
        beat(1_000, MEMBER, MEMBER);
        assertEquals(1_000 * SECOND, evidence());
    }

    @Test
    void shouldEndWhenOneMemberStopsEchoing() {
        beat(5, MEMBER, MEMBER);
        beat(10, MEMBER);
        assertEquals(5 * SECOND, evidence());
    }

    @Test
    void shouldEndAtTheOutageTimeIfAnEchoComesFromAStartingHost() {
        beat(10, MEMBER, STARTING);
        assertEquals(10 * SECOND, evidence());
        beat(1_000, MEMBER, STARTING);
        assertEquals(BOUND, evidence());
    }

    @Test
    void shouldEndAtTheOutageTimeWhileAHostIsDown() {
        liveset = 0b011;
        waiting = 0b100;
        beat(10, MEMBER);
        assertEquals(10 * SECOND, evidence());
        beat(1_000, MEMBER);
        assertEquals(BOUND, evidence());
    }

    @Test
    void shouldNeedTheEchoOfAHostThatIsNotKnownToWait() {
        liveset = 0b011;
        beat(5, MEMBER);
        assertTrue(evidence() < 0, "it may have joined, or run an early release");
        beat(10, MEMBER, STARTING);
        assertEquals(10 * SECOND, evidence());
    }

    @Test
    void shouldIgnoreTheEchoOfAPacketFromBeforeItJoined() {
        online = false;
        lease.beatSent(5 * SECOND, 1);
        online = true;
        lease.beatSent(6 * SECOND, 2);
        now = 6 * SECOND;
        echo(1, MEMBER, 1);
        echo(2, MEMBER, 1);
        assertTrue(evidence() < 0);
    }

    @Test
    void shouldIgnoreEchoesOutsideRule2BesideXhad() {
        lease = lease(PoolConfig.Mode.INTEROP);
        beat(5, MEMBER, MEMBER);
        assertTrue(evidence() < 0);
    }

    @Test
    void shouldBackdateEchoesUntilItsSectionStatesALateWatchdog() {
        PoolConfig pool = QuorumPools.pool(3, TimingPresets.balanced(), PoolConfig.Mode.STRICT)
                .withEdition(new Edition(1, 0, 0, TimingPresets.fast()));
        Arming arming = new Arming(pool.timings());
        ResumeRecord note = new ResumeRecord();
        note.watchdogGranularityNanos = 3 * SECOND; // The timings allow one.
        note.endsEveryVm = true;
        arming.resume(0, note);
        lease = lease(pool, arming);
        beat(10, MEMBER, MEMBER);
        assertEquals(8 * SECOND, evidence());
    }

    @Test
    void shouldRestOnAnEntryThatAMembersSectionHas() {
        keepOutHost2();
        writeAndReadBack(1);
        beat(1_000, MEMBER);
        assertEquals(1_000 * SECOND, evidence());
    }

    /** A booting host would take this one for ended, if that write landed. */
    @Test
    void shouldNotRestOnAnEntryWhileAStartingSectionMayLand() {
        keepOutHost2();
        lease.writeBegins(section(1, true));
        lease.onFailure();
        writeAndReadBack(2);
        beat(1_000, MEMBER);
        assertEquals(BOUND, evidence());
    }

    private void keepOutHost2() {
        liveset = 0b011;
        keptOut = 0b100;
        waiting = 0b100;
    }

    private HostSection section(long sequence, boolean isStarting) {
        HostSection section = new HostSection();
        section.incarnation = BOOT;
        section.longSequence = sequence;
        section.starting = isStarting;
        section.excludedHosts = keptOut;
        return section;
    }

    private void writeAndReadBack(long sequence) {
        StatefileSnapshot read = new StatefileSnapshot(3);
        read.status[0] = SectionStatus.VALID;
        read.section[0].copyFrom(section(sequence, false));
        lease.writeBegins(read.section[0]);
        lease.written(0);
        assertTrue(lease.read(0, read));
    }

    private long evidence() {
        return lease.heardByAllNanos(now);
    }

    /** Sends a heartbeat, which hosts 1 and so on echo with these livesets. */
    private void beat(int second, long... livesets) {
        now = second * SECOND;
        lease.beatSent(now, second);
        for (int i = 0; i < livesets.length; i++) {
            echo(i + 1, livesets[i], second);
        }
    }

    private void echo(int host, long itsLiveset, long sequence) {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = host;
        beat.trailer = true;
        beat.currentLiveset = itsLiveset;
        beat.heardEcho[0] = HeartbeatMessage.echo(BOOT, sequence);
        lease.onPacket(now, beat);
    }

    private Lease lease(PoolConfig.Mode mode) {
        PoolConfig pool = QuorumPools.pool(3, TimingPresets.balanced(), mode);
        return lease(pool, new Arming(pool.timings()));
    }

    private Lease lease(PoolConfig pool, Arming arming) {
        QuorumView quorum = (QuorumView) Proxy.newProxyInstance(
                QuorumView.class.getClassLoader(),
                new Class<?>[] {QuorumView.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "online" -> online;
                    case "currentLiveset" -> liveset;
                    case "leftBehind" -> waiting;
                    case "keptOut" -> keptOut;
                    default -> throw new AssertionError(method);
                });
        AgentConfig config = new AgentConfig(pool, 0, BOOT, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0));
        Lease made = new Lease(config, arming, quorum, new OutageReporter(config, quorum));
        OutageFacts facts = new OutageFacts();
        facts.readBackNanos = 0;
        made.resume(facts);
        return made;
    }
}
