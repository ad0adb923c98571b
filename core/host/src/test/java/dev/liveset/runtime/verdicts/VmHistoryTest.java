package dev.liveset.runtime.verdicts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.agent.PoolEvent;
import dev.liveset.recovery.PoolNews;
import java.util.List;
import org.junit.jupiter.api.Test;

class VmHistoryTest {
    private static final VmId DB = new VmId(0, 1);

    private final VmHistory histories = new VmHistory(() -> 1_234);

    private List<String> told(VmId vm) {
        return histories.about(vm).stream().map(VmHistory.Item::sentence).toList();
    }

    @Test
    void shouldTellTheNewestFirstWithTheHypervisorsOwnWords() {
        histories.take(new PoolNews.CallFailed(DB, 0, "VM db on host h1 could not be started: no such disk"));
        histories.take(new PoolEvent.RestartFailed(DB, "its start failed on host h1: no such disk"));
        histories.take(new PoolNews.HypervisorSilent(0, true, "of no VM"));
        histories.take((PoolNews) null);
        assertEquals(
                List.of(
                        "It could not be started: its start failed on host h1: no such disk.",
                        "VM db on host h1 could not be started: no such disk"),
                told(DB));
        assertEquals(List.of(), told(new VmId(0, 2)));
        assertEquals(1_234, histories.about(DB).get(0).wallClockMillis());
    }

    @Test
    void shouldKeepNoMoreThanFits() {
        for (int vm = 1; vm <= VmHistory.VMS + 1; vm++) {
            for (int time = 0; time <= VmHistory.PER_VM; time++) {
                histories.take(new PoolNews.CallFailed(new VmId(0, vm), 0, "call " + time));
            }
        }
        assertEquals(List.of(), told(DB), "the one that was told of longest ago");
        assertEquals(VmHistory.PER_VM, told(new VmId(0, 2)).size());
        assertEquals("call " + VmHistory.PER_VM, told(new VmId(0, 2)).get(0));
    }
}
