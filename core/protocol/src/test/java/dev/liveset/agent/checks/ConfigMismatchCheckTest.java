package dev.liveset.agent.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.AgentComponents;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.FateLink;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import org.junit.jupiter.api.Test;

/** Host 0 of three is about to join. */
class ConfigMismatchCheckTest {
    private static final PoolConfig POOL = AgentComponents.pool(3, PoolConfig.Mode.STRICT);
    private static final long T2 = POOL.timings().statefileTimeoutNanos();

    private final ConfigMismatchCheck config = new ConfigMismatchCheck(
            new AgentConfig(POOL, 0, 7, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0)));
    private final StatefileSnapshot snapshot = new StatefileSnapshot();

    private void write(int host, int hosts, int timings) {
        HostSection section = snapshot.section[host];
        snapshot.status[host] = SectionStatus.VALID;
        section.hostsDigest = hosts;
        section.timingsDigest = timings;
        section.longSequence++;
    }

    @Test
    void shouldNameTheHostAndTheEntryThatDiffer() {
        int hosts = ConfigDigest.hosts(POOL);
        int timings = ConfigDigest.timings(POOL.timings());
        write(1, hosts, timings);
        write(2, hosts + 1, timings);
        assertNull(config.trouble(0, snapshot, false), "it may be long dead");
        assertTrue(config.isUnsure(T2));
        write(1, hosts, timings);
        write(2, hosts + 1, timings);
        String name = POOL.host(2).name();
        assertEquals(
                "Host " + name
                        + " runs with a different list of hosts from this host's, or another version of the pool's"
                        + " configuration. If the pool has just changed, start this host again; otherwise give every"
                        + " host the same list.",
                config.trouble(1, snapshot, false));
        write(2, hosts, timings + 1);
        assertEquals(
                "Host " + name + " runs with different timings from this host's; give every host the same timings.",
                config.trouble(2, snapshot, false));
        write(2, hosts, timings);
        assertNull(config.trouble(3, snapshot, false));
    }

    @Test
    void shouldNotWaitForASecondWriteOnceItShowsItself() {
        write(1, 4711, 4711);
        write(2, 0, 0);
        assertNull(config.trouble(0, snapshot, false));
        assertNull(config.trouble(T2 + 1, snapshot, true), "that host is dead");
        write(2, 4711, 4711);
        assertTrue(config.trouble(T2 + 2, snapshot, true).contains("a different list of hosts"));
    }

    @Test
    void shouldNotMindWhatADeadHostWroteNorOneOfTheFirstRelease() {
        write(1, 4711, 4711);
        write(2, 0, 0);
        assertNull(config.trouble(0, snapshot, false));
        assertNull(config.trouble(T2, snapshot, false));
        write(2, 0, 0);
        assertNull(config.trouble(T2 + 1, snapshot, false));
        assertFalse(config.isUnsure(T2 + 1), "nobody who lives is silent for so long");
    }

    @Test
    void shouldHearInABeatOfAMemberWhatDiffers() {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = 1;
        beat.configDigest = ConfigDigest.inBeats(POOL);
        beat.currentLiveset = 0b010;
        assertNull(config.trouble(beat));
        beat.configDigest ^= 1;
        assertTrue(config.trouble(beat).contains("a different list of hosts"));
        beat.configDigest ^= 1 | 1 << 16;
        assertTrue(config.trouble(beat).contains("different timings"));
        beat.currentLiveset = 0;
        assertNull(config.trouble(beat), "who has not joined may be wrong itself");
        beat.currentLiveset = 0b010;
        beat.configDigest = 0;
        assertNull(config.trouble(beat), "the last release says nothing");
    }

    @Test
    void shouldNameAHostThatItsOwnListDoesNotHave() {
        snapshot.strangers[3] = "ab";
        config.trouble(0, snapshot, false);
        assertTrue(config.isUnsure(POOL.timings().watchdogTimeoutNanos()), "its watchdog may not have ended it yet");
        snapshot.strangerMark[3]++;
        assertTrue(
                config.trouble(1, snapshot, false).contains("Host ab runs with this statefile and is host number 4"));
    }

    @Test
    void shouldLookAgainWhereTheDiskDidNotShowWhoIsThere() {
        snapshot.hiddenPlaces = 0b1000;
        assertNull(config.trouble(0, snapshot, false));
        assertTrue(config.isUnsure(1));
        snapshot.hiddenPlaces = 0;
        snapshot.strangers[3] = "ab";
        assertNull(config.trouble(1, snapshot, false), "it may be long dead");
        assertTrue(config.isUnsure(2));
        snapshot.strangerMark[3]++;
        assertTrue(config.trouble(2, snapshot, false).contains("Host ab runs with this statefile"));
        snapshot.strangers[3] = null;
        assertNull(config.trouble(3, snapshot, false));
        assertFalse(config.isUnsure(4));
    }

    @Test
    void shouldNotStartWhileVmsMayRunOnAHostThatItsListDoesNotHave() {
        snapshot.strangers[3] = "ab";
        snapshot.unarmedStrangers = 0b1000;
        assertNull(config.trouble(0, snapshot, false));
        assertNull(config.trouble(T2, snapshot, false), "it may live, and then it is told so");
        assertTrue(config.trouble(T2 + 1, snapshot, false).contains("VMs may still run there"));
        snapshot.unarmedStrangers = 0;
        assertNull(config.trouble(T2 + 2, snapshot, false));
    }

    @Test
    void shouldNoticeThatAnotherMachineWritesInItsPlace() {
        write(0, 0, 0);
        snapshot.section[0].incarnation = 5;
        assertNull(config.trouble(0, snapshot, false));
        write(0, 0, 0);
        assertNull(config.trouble(1, snapshot, false), "a late write of a former life");
        assertNull(config.trouble(2, snapshot, false));
        write(0, 0, 0);
        assertTrue(config.trouble(3, snapshot, false).startsWith("Another machine runs as"));
    }
}
