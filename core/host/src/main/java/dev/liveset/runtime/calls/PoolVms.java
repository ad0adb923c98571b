package dev.liveset.runtime.calls;

import dev.liveset.VmId;
import dev.liveset.agent.PoolStatus;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The IDs of the pool's VMs, for {@link dev.liveset.recovery.Hypervisor#attach}. They are collected once per table. */
public final class PoolVms implements Supplier<Optional<Set<VmId>>> {
    private final Supplier<PoolStatus> statuses;
    private PoolTable table = PoolTable.EMPTY;
    private Set<VmId> ids = Set.of();

    /** @param statuses returns null while the host is not running */
    public PoolVms(Supplier<PoolStatus> statuses) {
        this.statuses = statuses;
    }

    @Override
    public synchronized Optional<Set<VmId>> get() {
        PoolStatus status = statuses.get();
        if (status == null || !status.online() || status.table().epoch() == 0) {
            return Optional.empty();
        }
        if (status.table().epoch() != table.epoch() || status.table().sequence() != table.sequence()) {
            table = status.table();
            ids = table.vms().stream().map(VmRecord::vm).collect(Collectors.toUnmodifiableSet());
        }
        return Optional.of(ids);
    }
}
