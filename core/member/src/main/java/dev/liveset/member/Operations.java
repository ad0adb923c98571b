package dev.liveset.member;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.settings.UpdateNote;
import dev.liveset.runtime.VmOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What a member and a client each do for {@link PoolOperations}, which documents the methods. */
interface Operations {
    CompletableFuture<CommandResult> protect(VmSpec vm);

    CompletableFuture<CommandResult> update(UUID vm, Consumer<VmSpec.Builder> change);

    CompletableFuture<CommandResult> add(UUID vm, String name, long memoryMib, Map<String, String> settings);

    CompletableFuture<CommandResult> setVm(UUID vm, Map<String, String> settings);

    CompletableFuture<CommandResult> remove(UUID vm);

    CompletableFuture<CommandResult> release(UUID vm);

    CompletableFuture<CommandResult> acceptUnmirrored(UUID vm);

    VmOrder start(UUID vm);

    VmOrder start(UUID vm, UUID preferredHost);

    VmOrder startAnyway(UUID vm, Optional<UUID> preferredHost);

    VmOrder stop(UUID vm, boolean force);

    VmOrder restart(UUID vm, boolean force);

    VmOrder migrate(UUID vm, UUID host, boolean force);

    CompletableFuture<CommandResult> setHost(UUID host, Map<String, String> settings);

    CompletableFuture<CommandResult> evacuate(UUID host);

    CompletableFuture<List<MaintenancePlan>> planMaintenance(List<UUID> hosts, boolean anyway, boolean force);

    CompletableFuture<CommandResult> beginMaintenance(UUID host, boolean anyway, boolean force);

    CompletableFuture<CommandResult> awaitMaintenance(UUID host);

    CompletableFuture<CommandResult> awaitReturn(UUID host);

    CompletableFuture<CommandResult> endMaintenance(UUID host);

    CompletableFuture<CommandResult> confirmOff(UUID host, long incarnation);

    CompletableFuture<CommandResult> enableHa(boolean enabled);

    CompletableFuture<CommandResult> tolerate(int hostFailures);

    CompletableFuture<CommandResult> admissionControl(boolean enabled);

    CompletableFuture<CommandResult> setPool(String key, String value);

    CompletableFuture<CommandResult> poolOff();

    CompletableFuture<Boolean> isPoolOff();

    CompletableFuture<CommandResult> poolOn();

    CompletableFuture<RebalancePlan> planRebalance();

    CompletableFuture<Optional<String>> rebalanceAdvice();

    CompletableFuture<CommandResult> rebalance(RebalancePlan plan);

    CompletableFuture<CommandResult> pauseRebalancing();

    CompletableFuture<CommandResult> noteUpdate(UpdateNote note);

    CompletableFuture<String> export();

    CompletableFuture<CommandResult> restore(List<String> lines);
}
