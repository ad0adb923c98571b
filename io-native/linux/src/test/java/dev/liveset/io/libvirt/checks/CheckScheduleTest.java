package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {
    private static final long PASS_NANOS = 500_000_000L;
    private static final int VMS = 500;
    private static final VmId FIRST = new VmId(0, 0);

    private final CheckSchedule schedule = new CheckSchedule();
    private long nowNanos = Long.MAX_VALUE - 100 * PASS_NANOS;

    private List<VmId> checkedWithin(int vms, long nanos) {
        List<VmId> checked = new ArrayList<>();
        for (long passed = 0; passed < nanos; passed += PASS_NANOS) {
            nowNanos += PASS_NANOS;
            for (int number = 0; number < vms; number++) {
                VmId vm = new VmId(0, number);
                if (schedule.isDue(vm, nowNanos)) {
                    schedule.onChecked(vm, true, nowNanos);
                    checked.add(vm);
                }
            }
        }
        return checked;
    }

    @Test
    void shouldCheckTheVmsOfASmallPoolTwiceAMinute() {
        checkedWithin(20, 3 * CheckSchedule.PASSED_NANOS);
        assertEquals(40, checkedWithin(20, 2 * CheckSchedule.PASSED_NANOS).size());
    }

    @Test
    void shouldCheckEachVmOfALargePoolOnceInItsTurnHoweverOftenOneChanges() {
        assertEquals(VMS, checkedWithin(VMS, CheckSchedule.PASSED_NANOS).size());
        for (int edit = 0; edit < 1000; edit++) {
            schedule.onChecked(new VmId(0, 7), true, nowNanos);
        }
        for (int cycle = 0; cycle < 2; cycle++) {
            List<VmId> checked = checkedWithin(VMS, VMS * CheckSchedule.TURN_NANOS);
            assertEquals(VMS, checked.size());
            assertEquals(VMS, Set.copyOf(checked).size());
        }
    }

    @Test
    void shouldCheckAllSoonAfterAChangeOfTheHostButNoMoreOftenForManyChanges() {
        checkedWithin(VMS, 2 * CheckSchedule.PASSED_NANOS);
        schedule.onHostChanged();
        assertEquals(
                VMS, Set.copyOf(checkedWithin(VMS, CheckSchedule.PASSED_NANOS)).size());

        schedule.onChecked(FIRST, true, nowNanos);
        schedule.onHostChanged();
        assertFalse(schedule.isDue(FIRST, nowNanos + CheckSchedule.PASSED_NANOS - 1));
    }

    @Test
    void shouldRepeatAFailedCheckOutOfTurn() {
        checkedWithin(VMS, PASS_NANOS);
        schedule.onChecked(FIRST, false, nowNanos);
        assertTrue(schedule.isDue(FIRST, nowNanos + CheckSchedule.FAILED_NANOS));
    }
}
