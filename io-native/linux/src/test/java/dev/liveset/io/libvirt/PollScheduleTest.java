package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.home.DomainHome.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollScheduleTest {
    private static final long ROUND_NANOS = 500_000_000L;
    private static final VmId FIRST = new VmId(0, 0);

    private PollSchedule schedule = new PollSchedule();
    private Set<VmId> vms;
    private List<Object> signs = List.of();
    private boolean settles = true;
    private long nowNanos = Long.MAX_VALUE - 10 * ROUND_NANOS;

    private Set<VmId> round() {
        nowNanos += ROUND_NANOS;
        schedule.beginRound(vms, nowNanos);
        Set<VmId> polled = new HashSet<>();
        for (VmId vm : vms) {
            if (schedule.roleIfIdle(vm, signs, nowNanos).isEmpty() && polled.add(vm) && settles) {
                schedule.onSettled(vm, Role.HOME, nowNanos);
            }
        }
        return polled;
    }

    private void settle(int count) {
        schedule = new PollSchedule();
        vms = IntStream.range(0, count).mapToObj(n -> new VmId(0, n)).collect(Collectors.toSet());
        for (long waited = 0; waited <= PollSchedule.SETTLE_NANOS; waited += ROUND_NANOS) {
            assertEquals(vms, round());
        }
        assertEquals(Set.of(), round());
    }

    @Test
    void shouldGiveEachIdleDomainItsTurnAtACostThatGrowsNoFasterThanTheirNumber() {
        for (int count : List.of(1, 50, 500)) {
            settle(count);
            IntStream.range(0, 8).forEach(any -> round());
            Set<VmId> all = new HashSet<>();
            for (int round = 0; round < PollSchedule.MOST_ROUNDS; round++) {
                Set<VmId> polled = round();
                assertTrue(polled.size() <= Math.max(1, count / 50), polled::toString);
                all.addAll(polled);
            }
            assertEquals(vms, all);
        }
    }

    @Test
    void shouldPollADomainThatHasChangedHoweverLateTheNextRoundComes() {
        settle(1);
        schedule.onChange(FIRST, nowNanos);
        assertEquals(Set.of(FIRST), round());
        assertEquals(Set.of(FIRST), round(), "libvirt may not have finished");
        nowNanos += PollSchedule.SETTLE_NANOS;
        assertEquals(Set.of(FIRST), round());
        assertEquals(Set.of(), round());
    }

    @Test
    void shouldPollFromAChangedSignOnUntilNothingIsLeftToDo() {
        settle(3);
        signs = List.of("another host's");
        settles = false;
        IntStream.range(0, 20).forEach(any -> assertEquals(vms, round()));
    }
}
