package dev.liveset.daemon.commands;

import dev.liveset.LivesetException;
import dev.liveset.daemon.compat.LegacyStartList;
import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.status.StatusFormatter;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.RebalancePlan;
import dev.liveset.member.Setting;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Answers the commands for the whole pool. */
final class PoolVerbs {
    private static final String AS_GIVEN = "as in the configuration file";

    /** A line of progress gives the reasons of this many VMs. */
    private static final int MOST_REASONS = 5;

    private PoolVerbs() {}

    /** Changes settings in their order, and stops at the first refusal. */
    static Reply set(Call call, Map<String, String> settings) {
        settings.keySet().forEach(key -> Setting.named(Attribute.Scope.POOL, key));
        List<CommandResult> results = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (results.stream().allMatch(result -> result.status() == CommandResult.Status.DONE)) {
                CommandResult result = call.pool().setPool(key, value).join();
                boolean hasDisk = result.status() == CommandResult.Status.DONE
                        || call.view().hasStatefileAccess();
                results.add(call.worded(result, confirmation(key, value), hasDisk ? "" : ConfigChanges.IF_LOST));
            }
        });
        return call.reply(results);
    }

    private static String confirmation(String key, String value) {
        return switch (key) {
            case "ha" ->
                value.equals("yes")
                        ? "HA is on: protected VMs are restarted when their host fails."
                        : "HA is off: no VM is restarted when its host fails.";
            case "tolerate" ->
                Integer.parseInt(value) == 0
                        ? "The target is 0 host failures, so the pool will not warn about capacity."
                        : "The pool will raise an alert when it cannot tolerate "
                                + TextTable.count(Integer.parseInt(value), "host failure") + ".";
            case "timings", "policy" -> "All hosts use the " + key + " " + value + " now.";
            default -> "The pool now has " + key + "=" + value + ".";
        };
    }

    /** In JSON, null means that the value comes from the host's file. */
    static Reply configuration(Call call) {
        Map<String, String> all = Setting.valuesOf(call.view());
        String disk = call.view().statefile().orElse("");
        String text = "Timings: " + all.getOrDefault("timings", AS_GIVEN) + ". Policy: " + all.get("policy")
                + ". Statefile: " + (disk.isEmpty() ? AS_GIVEN : PlainText.of(disk)) + ".";
        Map<String, String> json = new LinkedHashMap<>();
        List.of("timings", "policy").forEach(key -> json.put(key, all.get(key)));
        json.put("disk", disk.isEmpty() ? null : disk);
        return call.show(json, text);
    }

    static Reply setting(Call call) {
        if (call.arguments.size() > 1) {
            return set(call, Map.of(call.first(), call.last()));
        } else if (List.of("timings", "policy").contains(call.first())) {
            return configuration(call);
        }
        String value = Setting.valuesOf(call.view()).get(call.first());
        if (value == null) {
            throw LivesetException.invalid(
                    "Usage: ha on|off, ha max, or ha SETTING [VALUE]. For the settings: liveset ha --help");
        }
        return call.show(Map.of(call.first(), value), value);
    }

    static Reply off(Call call) {
        return call.reply(List.of(call.worded(
                call.pool().poolOff().join(),
                "All VMs are stopped. Now shut down the machines, in any order.\n"
                        + "The VMs start again when the machines are back. To start them sooner: liveset pool on",
                "See 'liveset vm list'. To start them again: liveset pool on")));
    }

    static Reply on(Call call, LegacyStartList pendingStarts) throws InterruptedException {
        boolean isOff = call.pool().isPoolOff().join();
        if (!isOff && pendingStarts.waiting() == 0) {
            return call.refused("The pool is already on. To start a stopped VM: liveset vm start NAME");
        }
        CommandResult result = isOff ? call.pool().poolOn().join() : CommandResult.OK;
        String trouble =
                result.status() == CommandResult.Status.DONE ? pendingStarts.order(call.member) : result.sentence();
        return trouble == null
                ? call.done("The VMs that were running before are starting. To see where: liveset vm list")
                : call.refused("Some VMs could not be started. " + trouble);
    }

    static Reply rebalance(Call call) {
        RebalancePlan plan = call.pool().planRebalance().join();
        TextTable table = new TextTable("VM", "FROM", "TO");
        List<Map<String, String>> moves = new ArrayList<>();
        for (RebalancePlan.Move move : plan.moves()) {
            String vm = call.vm(move.vm().toString()).name();
            table.add(PlainText.of(vm), call.nameOf(move.from()), call.nameOf(move.to()));
            moves.add(new TreeMap<>(Map.of("vm", vm, "from", call.nameOf(move.from()), "to", call.nameOf(move.to()))));
        }
        String nothing = plan.stillBroken().isEmpty()
                ? "The pool is balanced, and no placement rule is broken."
                : "No migration was found that would help.";
        if (call.request.has(Flag.APPLY)) {
            String done = moves.isEmpty() ? nothing : table + "Migrated " + TextTable.count(moves.size(), "VM") + ".";
            return call.reply(List.of(call.worded(
                    call.pool().rebalance(plan).join(),
                    done + remarks(plan),
                    "To see what is left: liveset rebalance")));
        }
        String restarts = plan.restarts()
                ? "\nThe pool has no live migration, so each of these VMs would be shut down and started again."
                : "";
        String planned = table + "\n" + TextTable.count(moves.size(), "migration")
                + (plan.isFewest() ? ", the fewest possible." : ".") + restarts + remarks(plan)
                + "\nNothing was changed. To migrate: liveset rebalance --apply";
        Map<String, Object> json = new LinkedHashMap<>(Map.of("moves", moves));
        json.put("fewest", plan.isFewest());
        json.put("partial", plan.isPartial());
        json.put("still_broken", plan.stillBroken());
        return call.show(json, moves.isEmpty() ? nothing + remarks(plan) : planned);
    }

    private static String remarks(RebalancePlan plan) {
        String broken = plan.stillBroken().stream()
                .map(rule -> "\nStays broken: " + PlainText.of(rule))
                .collect(Collectors.joining());
        if (plan.isPartial()) {
            return broken + "\nMore migrations may be needed after these; run the command again then.";
        }
        return broken.isEmpty()
                ? ""
                : broken + "\nNo suitable host has room, or the pool would tolerate too few failures.";
    }

    /** Says in one line what the pool is doing, for a client whose command takes long. */
    static Reply progress(Call call) {
        PoolView view = call.view();
        if (!view.isOnline()) {
            return call.done("this host is " + StatusFormatter.word(call.member.state())
                    + call.member.problem().map(why -> ". " + why).orElse(""));
        }
        List<String> parts = new ArrayList<>();
        if (call.member.config().isChanging()) {
            parts.add("the hosts are changing to configuration "
                    + call.member.config().version());
        }
        view.hosts().stream()
                .filter(host -> host.isTakenOut() && host.isLive())
                .forEach(host -> parts.add(host.name() + " is leaving, with "
                        + TextTable.count(host.vms().size(), "VM") + " left"));
        List<String> absent = view.hosts().stream()
                .filter(host -> !host.isLive() && !host.isInMaintenance())
                .map(HostView::name)
                .toList();
        if (!absent.isEmpty()) {
            parts.add(TextTable.few(absent) + (absent.size() == 1 ? " is" : " are") + " not online");
        }
        for (VmView.State state : List.of(VmView.State.MIGRATING, VmView.State.STOPPING, VmView.State.STARTING)) {
            List<String> names = view.vms().stream()
                    .filter(vm -> vm.state() == state)
                    .map(VmView::name)
                    .toList();
            if (!names.isEmpty()) {
                parts.add(StatusFormatter.word(state) + " " + TextTable.few(names));
            }
        }
        long running = view.vms().stream()
                .filter(vm -> vm.state() == VmView.State.RUNNING || vm.state() == VmView.State.MIGRATING)
                .count();
        parts.add(
                view.knowsVmStates()
                        ? running + " of " + TextTable.count(view.vms().size(), "VM") + " running"
                        : "the statefile is not responding");
        String reasons = view.vms().stream()
                .flatMap(vm -> vm
                        .whyNotMoved()
                        .filter(why -> why.code() != Problem.Code.VM_MOVE_PENDING)
                        .or(() -> vm.whyNotRunning().filter(Problem::isAlert))
                        .stream())
                .limit(MOST_REASONS)
                .map(Problem::message)
                .collect(Collectors.joining(" "));
        return call.done(String.join("; ", parts) + (reasons.isEmpty() ? "" : ". " + reasons));
    }
}
