package dev.liveset.runtime.calls;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Inspection;
import dev.liveset.recovery.table.PoolCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Inspects the new VMs for which the master waits, before all others, and reports on many of them in one command. */
final class NewVmSurvey {
    private static final int MOST_REPORT_CHARS = 400;

    /** Leaves room in the master's queue for operators. */
    private static final int MOST_REPORTS = 8;

    private final BiFunction<VmRecord, Integer, Optional<VmDefinition>> inspector;
    private final Function<PoolCommand, CompletableFuture<CommandResult>> commands;

    /** The answer to the report on each VM that still waits in the table. */
    private final Map<VmId, CompletableFuture<CommandResult>> reports = new HashMap<>();

    /** The last table that left nothing to report. */
    private long doneSequence = -1;

    NewVmSurvey(
            BiFunction<VmRecord, Integer, Optional<VmDefinition>> inspector,
            Function<PoolCommand, CompletableFuture<CommandResult>> commands) {
        this.inspector = inspector;
        this.commands = commands;
    }

    /** Whether a report will tell the master about the VM. A master of 0.8.0 refuses it. */
    boolean covers(VmRecord vm, int host) {
        CompletableFuture<CommandResult> report = reports.get(vm.vm());
        boolean hasFailed = report != null && report.isDone() && report.join().status() != CommandResult.Status.DONE;
        return HostSet.contains(Inspection.awaitedHosts(vm), host) && !hasFailed;
    }

    /** Each VM is reported once. If that fails, the ordinary survey and the master's time limit take over. */
    void pass(PoolStatus status) {
        if (status == null || status.table().sequence() == doneSequence) {
            return;
        }
        List<VmRecord> awaited = status.table().vms().stream()
                .filter(vm -> HostSet.contains(Inspection.awaitedHosts(vm), status.host()))
                .toList();
        reports.keySet().retainAll(awaited.stream().map(VmRecord::vm).collect(Collectors.toSet()));
        List<VmRecord> due =
                awaited.stream().filter(vm -> !reports.containsKey(vm.vm())).toList();
        long underWay = reports.values().stream()
                .filter(one -> !one.isDone())
                .distinct()
                .count();
        int done = 0;
        for (; done < due.size() && underWay < MOST_REPORTS; underWay++) {
            done += report(due.subList(done, due.size()), status.host());
        }
        doneSequence = done == due.size() ? status.table().sequence() : -1;
    }

    /** Reports on as many of the VMs as fit into a command, and returns their number. */
    private int report(List<VmRecord> vms, int host) {
        StringBuilder text = new StringBuilder();
        int count = 0;
        for (; count < vms.size() && text.length() < MOST_REPORT_CHARS; count++) {
            text.append(count == 0 ? "" : ",")
                    .append(inspect(vms.get(count), host).format());
        }
        CompletableFuture<CommandResult> answer =
                commands.apply(PoolCommand.editHost(host, new Attributes(Inspection.REPORT_KEY + "=" + text)));
        vms.subList(0, count).forEach(vm -> reports.put(vm.vm(), answer));
        return count;
    }

    private Inspection inspect(VmRecord vm, int host) {
        VmDefinition found = inspector.apply(vm, host).orElse(new VmDefinition("", 0, ""));
        long largerMib = found.memoryMib() > vm.memoryMib() ? found.memoryMib() : 0;
        return new Inspection(Inspection.tag(vm.vm()), !found.obstacle().isEmpty(), largerMib);
    }
}
