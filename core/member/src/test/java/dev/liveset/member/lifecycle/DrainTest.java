package dev.liveset.member.lifecycle;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.PoolStatusBuilder;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Stored;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A host that gives up on its master stops its VMs itself, and the pool forgets why they stopped. */
class DrainTest {
    private static final CommandResult NOT_TAKEN = new CommandResult(CommandResult.Status.NOT_MASTER, "Ask h1.");
    private static final VmId VM = new VmId(0, 1);
    static final PoolConfig POOL = new PoolConfig(
            "p",
            Generation.parse(new UUID(1, 1).toString()),
            List.of(host(0), host(1)),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);

    @Test
    void shouldAskAgainIfTheMasterIsSilent() {
        assertInstanceOf(Step.Order.class, afterSilence());
    }

    private static Step afterSilence() {
        PoolTable table = Stored.table(
                65,
                1,
                true,
                0,
                List.of(),
                List.of(VmSpec.builder(VM, "db").memoryMib(1).build().record(POOL)));
        List<Claim> claims = List.of(new Claim(VM, new Permit(65, 1, 0, 1), ClaimState.RUNNING));
        PoolStatus status = PoolStatusBuilder.ofLiveset(3)
                .master(1)
                .table(table)
                .claims(claims)
                .build();
        Situation now = new Situation(0, Situation.Stage.ONLINE, POOL, 0, status, true, false, null, null);
        Drain drain = new Drain(0, true, MaintenanceOptions.NONE, -1);
        return drain.next(now, drain.next(now, Step.Plain.WAIT, CommandResult.OK), NOT_TAKEN);
    }

    private static HostConfig host(int index) {
        return new HostConfig(HostId.of(new UUID(1, index)), "h" + index, List.of());
    }
}
