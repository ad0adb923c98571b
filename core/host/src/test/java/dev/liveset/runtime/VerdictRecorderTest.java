package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.codec.Samples;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.runtime.state.StateDirectory;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.verdicts.VerdictRecorder;
import dev.liveset.runtime.verdicts.VerdictStore;
import dev.liveset.runtime.verdicts.VerdictStoreTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerdictRecorderTest {
    /** So many that a search for each of them takes far longer than the limit on any machine. */
    private static final int VMS = 200_000;

    @Test
    void shouldFindARestartInAHugeTableWithoutASearchForEachVm(@TempDir Path directory) {
        PoolConfig pool = new PoolConfig(
                "Lab",
                new Generation("a".repeat(32)),
                List.of(host("1"), host("2")),
                Timings.builder().build(),
                PoolConfig.Mode.STRICT);
        List<VmRecord> vms = new ArrayList<>();
        for (int vm = 0; vm < VMS; vm++) {
            vms.add(VmRecord.agile(new VmId(0, vm), "vm", 1, VmRecord.Protection.RESTART));
        }
        vms.set(7, vms.get(7).withAssignment(new Permit(64, 1, 1, 5)));
        PoolEvent before = masterAloneWith(vms);
        vms.set(7, vms.get(7).withAssignment(new Permit(64, 2, 0, 5)));
        PoolEvent after = masterAloneWith(vms);

        try (BoundedLog log = new BoundedLog("Lab", "lab1");
                StateDirectory files = StateDirectory.open(directory);
                VerdictStore verdictStore = VerdictStoreTest.verdictStore(files, 2, log)) {
            VerdictRecorder news = new VerdictRecorder(pool, 0, verdictStore);
            news.take(before);
            assertTimeout(Duration.ofSeconds(5), () -> news.take(after));
            assertEquals(
                    List.of(VerdictCode.VM_RESTARTED),
                    verdictStore.about(1).stream()
                            .map(told -> told.verdict().code())
                            .toList());
        }
    }

    private static PoolEvent masterAloneWith(List<VmRecord> vms) {
        PoolTable table = Samples.plainTable(64, 1, true, 0, List.of(), vms);
        return new PoolEvent.StatusChanged(new PoolStatus(
                0,
                Phase.STARTED,
                PoolState.ACTIVE,
                1,
                1,
                1,
                1,
                0,
                true,
                false,
                0,
                true,
                1,
                -1,
                table,
                List.of(),
                true));
    }

    private static HostConfig host(String digit) {
        return new HostConfig(new HostId(digit.repeat(32)), "lab" + digit, List.of());
    }
}
