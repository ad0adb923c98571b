package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.formats.StatefileRoom;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.SimPools;
import dev.liveset.statefile.sections.HostSection;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Three hosts lose a statefile that release 0.8.0 has formatted. */
class UpgradedDiskReplacementTest {
    private static final int VMS = 20;

    private final PoolConfig pool = SimPools.fast(3);
    private final ChangeFixture fixture = new ChangeFixture(pool, 3, new StatefileRoom(VMS, true));

    UpgradedDiskReplacementTest() throws IOException {}

    @AfterEach
    void close() {
        fixture.close();
    }

    private void loseTheDisk(int releaseOfLastHost) {
        fixture.members.forEach(member -> member.section.release = HostSection.THIS_RELEASE);
        fixture.h(3).section.release = releaseOfLastHost;
        fixture.run(3);
        fixture.disks.get("").fails = true;
        fixture.run(2);
    }

    /** Formats the disk as a member does, and returns its room once the pool has taken it. */
    private StatefileRoom replace(int vms) throws IOException {
        ChangeFixture.Disk disk = new ChangeFixture.Disk();
        fixture.disks.put("next", disk);
        StatefileMove.prepareReplacement(
                disk, pool, vms, ChangeFixture.KEYS, fixture.h(1).changes.needsCompactDisk());
        assertEquals(CommandResult.OK, ask(new StatefilePlace("next", vms)));
        return StatefileRoom.of(disk, pool, ChangeFixture.KEYS);
    }

    private CommandResult ask(StatefilePlace place) {
        return fixture.await(fixture.h(1).ask(pool.withStatefile(place)));
    }

    @Test
    void shouldKeepTheLayoutWhileAHostCouldNotReadAnother() throws IOException {
        loseTheDisk(800);

        CommandResult result = ask(fixture.newDisk("new", VMS));
        assertEquals(CommandResult.Status.REFUSED, result.status());
        assertTrue(result.sentence().contains("Host h3 last ran a release before 0.9.0"), result::sentence);

        fixture.run(10);
        assertEquals(new StatefileRoom(VMS, true), replace(VMS));
    }

    @Test
    void shouldGainRoomForLabelsOnceAllHostsAreUpgraded() throws IOException {
        loseTheDisk(HostSection.THIS_RELEASE);
        assertEquals(new StatefileRoom(VMS, false), replace(VMS));
    }

    @Test
    void shouldTakeASpareDiskThatIsLargeEnoughOnlyForTheOldLayout() throws IOException {
        loseTheDisk(HostSection.THIS_RELEASE);
        assertEquals(new StatefileRoom(1000, true), replace(1000));
    }
}
