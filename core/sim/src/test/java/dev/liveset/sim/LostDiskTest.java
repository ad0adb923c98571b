package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.VmId;
import dev.liveset.member.Problem;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmSight.DiskError;
import dev.liveset.recovery.VmState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Guests that run on with I/O errors, reported as EXTENDING.md, "Disk errors", tells any hypervisor to. */
@Tag("slow")
class LostDiskTest extends PoolFixture {
    private final Map<VmId, DiskError> errors = new HashMap<>();
    private boolean isStorageDown;
    private boolean curesByRestart = true;

    private final class Reporting extends ForwardingHypervisor {
        Reporting(TestHost host) {
            super(host.hypervisor());
        }

        @Override
        public List<VmSight> look() throws Exception {
            return running().stream()
                    .map(vm -> new VmSight(vm, VmState.RUNNING, "", 0, errors.getOrDefault(vm, DiskError.NONE)))
                    .toList();
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            super.start(vm, permit);
            if (curesByRestart) {
                errors.remove(vm.vm());
            }
        }

        @Override
        public void checkDisks(VmRecord vm) throws IOException {
            if (isStorageDown) {
                throw new IOException("the server does not answer");
            }
        }
    }

    private void begin(int hosts) {
        pool = TestPool.of(hosts)
                .eachHost((host, member) -> member.vms(new Reporting(host), 8192))
                .start();
        allowOvercommit();
    }

    private void failAll(DiskError error) {
        vms.values().forEach(vm -> errors.put(VmId.of(vm), error));
    }

    private List<Integer> boots() {
        return vms.values().stream().map(pool::bootsOf).distinct().toList();
    }

    private long alerts(Problem.Code code) {
        return view().problems().stream()
                .filter(problem -> problem.code() == code && problem.isAlert())
                .count();
    }

    @Test
    void shouldAlertAndThenRestartOnAnotherHost() {
        begin(3);
        start("db", 1, "h2");
        failAll(DiskError.LOST);
        pass(50);
        assertEquals(1, alerts(Problem.Code.VM_DISK_LOST));
        assertEquals(List.of(1), boots());

        pass(25);
        assertEquals(List.of(2), boots());
        assertNotEquals("h2", at("db"));
    }

    @ParameterizedTest
    @CsvSource({"1,1,all", "3,1,h1"})
    void shouldRestartInPlaceIfNoOtherHostTakesTheVm(int hosts, int size, String allowed) {
        begin(hosts);
        start("db", size, "h1", "hosts=" + allowed);
        failAll(DiskError.LOST);
        pass(80);

        assertEquals(List.of("h1", List.of(2)), List.of(at("db"), boots()));
        assertEquals(0, alerts(Problem.Code.VM_DISK_LOST));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRestartEveryGuestOnceWhenAnOutageOnAllHostsEnds(int gibibytes) {
        begin(3);
        for (int number = 0; number < 12; number++) {
            start("vm" + number, gibibytes, "h" + (1 + number % 3));
        }
        isStorageDown = true;
        failAll(DiskError.LOST);
        pass(200);
        assertEquals(List.of(1), boots());

        isStorageDown = false;
        pass(40);
        assertEquals(Map.of(), errors);
        assertEquals(List.of(2), boots());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 112, 114, 116, 118, 120, 122})
    void shouldSpareAGuestThatRecoversSoonAfterItsStorage(int seconds) {
        begin(2);
        start("db", 1, "h2");
        isStorageDown = true;
        failAll(DiskError.LOST);
        pass(seconds);
        isStorageDown = false;
        pass(5);
        errors.clear();
        pass(30);

        assertEquals(List.of(1), boots());
    }

    @Test
    void shouldOnlyAlertForAFullDisk() {
        begin(2);
        start("db", 1, "h2");
        failAll(DiskError.FULL);
        pass(200);

        assertEquals(1, alerts(Problem.Code.VM_DISK_FULL));
        assertEquals(List.of(1), boots());
    }

    @Test
    void shouldRestartNothingWhileHaIsOff() {
        begin(2);
        start("db", 1, "h2", "hosts=h2");
        done(operations().enableHa(false));
        failAll(DiskError.LOST);
        pass(200);

        assertEquals(List.of(1), boots());
    }

    @Test
    void shouldLimitRestartsInPlaceThatDoNotHelp() {
        begin(1);
        start("db", 1, "h1");
        curesByRestart = false;
        failAll(DiskError.LOST);
        pass(600);

        assertEquals(List.of(4), boots());
        assertEquals(1, alerts(Problem.Code.VM_DISK_LOST));
    }
}
