package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.machines.Timeline.Entry;
import dev.liveset.io.machine.WatchdogGuest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests the hardware watchdog against a real kernel. Two emulated machines are each reset twice, one by an i6300esb
 * and one by softdog. The test is skipped unless {@code .ci/guest} has been run.
 */
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class WatchdogGuestTest {
    private static final int BOOT_SECONDS = 120;
    private static final int TIMEOUT_SECONDS = 6;
    private static final double LATEST_SECONDS = TIMEOUT_SECONDS + 3;
    /** Allows for the device counting whole seconds, and for a console line that arrives late. */
    private static final double EARLIEST_SECONDS = TIMEOUT_SECONDS - 3;

    /** Runs the drill in the first boot, and the other steps in the second. The disk holds the drill's record. */
    private static final String SCRIPT = """
            /bin/busybox mount -t cgroup2 groups /sys/fs/cgroup
            /bin/busybox mkdir /sys/fs/cgroup/service
            cd /modules
            for module in virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk; do
                [ ! -f $module.ko ] || /bin/busybox insmod $module.ko
            done
            /bin/busybox insmod watchdog.ko
            /bin/busybox insmod $driver.ko
            drive() {
                echo "guest: $1 with $driver"
                (
                    echo 0 >/sys/fs/cgroup/service/cgroup.procs
                    exec /jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx48m -Xshare:auto \\
                        dev.liveset.io.machine.WatchdogGuest $1 /dev/vda
                )
            }
            if /bin/busybox head -c 512 /dev/vda | /bin/busybox grep -q liveset-fire-drill; then
                drive proven
                drive $last
            else
                drive drill
            fi
            """;

    @TempDir
    Path directory;

    @Test
    void shouldProveAHardwareWatchdogByAFireDrillAndFenceAKilledHostWithIt() throws Exception {
        try (ScriptedMachine machine = start("i6300esb", "killed")) {
            machine.expect("drill with i6300esb", BOOT_SECONDS);
            Entry fed = drillUntilFedNoMore(machine, "i6300ESB timer");
            measured("i6300esb", fed, machine.expect("WATCHDOG", 30), machine);
            machine.expect("RESET", 30);

            machine.expectAfterResets("proven with i6300esb", BOOT_SECONDS);
            proven(machine, "i6300ESB timer", "the driver's boot status says that it was the watchdog");
            machine.expect("caused-last-reset true", 30);
            liveUntilDisarmed(machine, "i6300ESB timer");
            machine.expect("killed with i6300esb", 30);
            fed = machine.expect("fed no more", BOOT_SECONDS);
            machine.expect("killed now", 30);
            measured("i6300esb, its host killed late,", fed, machine.expect("WATCHDOG", 30), machine);
            machine.expect("RESET", 30);
        }
    }

    @Test
    void shouldProveSoftdogByAFireDrillAndResetAtOnceOnRequest() throws Exception {
        try (ScriptedMachine machine = start("softdog", "reset")) {
            machine.expect("drill with softdog", BOOT_SECONDS);
            Entry fed = drillUntilFedNoMore(machine, "Software Watchdog");
            measured("softdog", fed, machine.expect("RESET", 30), machine);

            machine.expectAfterResets("proven with softdog", BOOT_SECONDS);
            proven(machine, "Software Watchdog", "the machine went down when the timeout was over");
            machine.expect("caused-last-reset false", 30);
            liveUntilDisarmed(machine, "Software Watchdog");

            machine.expect("reset with softdog", 30);
            Entry decided = machine.expect("resets itself now", BOOT_SECONDS);
            Entry reset = machine.expect("RESET", TIMEOUT_SECONDS - 2);
            MeasuredTimes.note(String.format(
                    Locale.ROOT, "sysrq: RESET %.3f s after the call", reset.seconds() - decided.seconds()));
        }
    }

    private ScriptedMachine start(String driver, String lastStep) throws Exception {
        Path disk = Files.write(directory.resolve("vda"), new byte[1 << 20]);
        String script = "driver=" + driver + " last=" + lastStep + "\n" + SCRIPT;
        return ScriptedMachine.start(
                driver, MachineHardware.standalone(directory, List.of(disk)), WatchdogGuest.class, script);
    }

    private static Entry drillUntilFedNoMore(ScriptedMachine machine, String identity) {
        String refusal = machine.expect("refused Nobody has seen the watchdog", BOOT_SECONDS)
                .what();
        assertTrue(refusal.endsWith("(UNDRILLED)."), refusal);
        machine.expect("drill the device is " + identity + ", set to 6 s", 30);
        return machine.expect("drill it is not fed any more", 60);
    }

    private static void proven(ScriptedMachine machine, String identity, String because) {
        String result = machine.expect("drill PASSED: " + identity + ", set to 6 s, last seen alive", BOOT_SECONDS)
                .what();
        assertTrue(result.endsWith(because), result);
        MeasuredTimes.note("in the guest: " + result);
        Entry line = machine.expect("proof ", 30);
        boolean warned = false;
        while (!line.what().equals("proof proven")) {
            warned |= line.what().startsWith("proof WARNING SOFTWARE");
            line = machine.expect("proof ", 30);
        }
        assertEquals(identity.startsWith("Software"), warned);
        machine.expect("armed 6", 30);
        assertEquals(
                "holders [java, watchdog-holder]", machine.expect("holders", 30).what());
        assertEquals("granularity 1000000000", machine.expect("granularity", 30).what());
    }

    private static void liveUntilDisarmed(ScriptedMachine machine, String identity) {
        machine.expect("identity " + identity, 30);
        machine.expect("set to 5 read 5", 30);
        machine.expect("stopped true", 30);
        machine.expect("alive after disarm and magic close", 60);
        machine.expect("armed again 6", 30);
        machine.expect("alive while fed", 60);
    }

    private static void measured(String driver, Entry lastFeed, Entry reset, ScriptedMachine machine) {
        double seconds = reset.seconds() - lastFeed.seconds();
        MeasuredTimes.note(String.format(
                Locale.ROOT, "from outside: %s %s %.3f s after the last feed for 6 s", driver, reset.what(), seconds));
        assertTrue(
                seconds > EARLIEST_SECONDS && seconds < LATEST_SECONDS,
                () -> reset.what() + " came after " + seconds + " s\n" + machine.transcript());
    }
}
