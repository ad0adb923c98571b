package dev.liveset.daemon.commands;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmList;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code vm import}: checks a whole list of VMs against the pool, and only then applies it. */
final class VmImport {
    /** Commands that are under way together share a write to the statefile. The master's queue must hold them all. */
    private static final int BATCH = 125;

    private static final int SHOWN_ERRORS = 10;
    private static final String NAME = " name=";
    private static final Pattern SETTING = Pattern.compile("\\s([a-z][a-z-]*)=\\S*");

    private record Step(String subject, PoolCommand command) {}

    private record Line(int number, VmList.Entry entry) {}

    private final PoolConfig pool;
    private final PoolTable table;
    private final Map<VmId, VmRecord> known = new HashMap<>();
    private final Map<VmId, Line> vms = new LinkedHashMap<>();
    private final List<Step> hostSettings = new ArrayList<>();
    private final List<Step> poolSettings = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    private VmImport(PoolConfig pool, PoolTable table) {
        this.pool = pool;
        this.table = table;
        table.vms().forEach(vm -> known.put(vm.vm(), vm));
    }

    /** @param room the number of VMs that the statefile can hold */
    static Reply run(
            String file,
            List<String> lines,
            PoolConfig pool,
            PoolTable table,
            int room,
            Function<PoolCommand, CompletableFuture<CommandResult>> submit) {
        VmImport list = new VmImport(pool, table);
        for (int i = 0; i < lines.size(); i++) {
            try {
                list.read(i + 1, lines.get(i).strip());
            } catch (LivesetException e) {
                list.errors.add("line " + (i + 1) + ": " + e.getMessage());
            }
        }
        list.checkAgainstPool(room);
        return list.errors.isEmpty() ? list.apply(submit) : list.refusal(file);
    }

    private void read(int number, String line) {
        if (line.isEmpty() || line.startsWith("#")) {
            return;
        }
        Optional<PoolCommand> settings = VmList.readSettings(line, pool);
        if (settings.isPresent()) {
            (line.startsWith("host") ? hostSettings : poolSettings).add(new Step("Line " + number, settings.get()));
            return;
        }
        VmList.Entry entry = VmList.readLine(line, pool);
        int nameAt = line.indexOf(NAME);
        Set<String> keys = new HashSet<>();
        for (Matcher setting = SETTING.matcher(line); setting.find(); ) {
            if (setting.start() > nameAt) {
                throw invalid("'" + setting.group().strip() + "' would become part of the VM's name. Move it before"
                        + " name=. If it is part of the name, write the space before it as \\s.");
            } else if (!keys.add(setting.group(1))) {
                throw invalid("'" + setting.group(1) + "' is set twice. Remove one of them.");
            }
        }
        Line former = vms.putIfAbsent(entry.vm().vm(), new Line(number, entry));
        if (former != null) {
            throw invalid("Line " + former.number + " has the same id. Give each VM its own id.");
        }
    }

    private void checkAgainstPool(int room) {
        Map<String, VmId> others = new HashMap<>();
        table.vms().stream().filter(vm -> !vms.containsKey(vm.vm())).forEach(vm -> others.put(vm.name(), vm.vm()));
        for (Line line : vms.values()) {
            VmSpec vm = line.entry.vm();
            boolean hasName =
                    known.containsKey(vm.vm()) && known.get(vm.vm()).name().equals(vm.name());
            if (others.containsKey(vm.name()) && !hasName) {
                errors.add("line " + line.number + ": The pool already has a VM named " + vm.name() + ", with the id "
                        + others.get(vm.name()) + ". Use that id, or another name.");
            }
        }
        long total = known.size()
                + vms.keySet().stream().filter(vm -> !known.containsKey(vm)).count();
        if (total > PoolTable.SUPPORTED_VMS && total > known.size()) {
            errors.add("all lines: The pool would have " + total + " VMs, but Liveset supports "
                    + PoolTable.SUPPORTED_VMS + ". Shorten the list, and put the other VMs into another pool.");
        } else if (total > room) {
            errors.add("all lines: The pool would have " + total + " VMs, but its statefile has room for " + room
                    + ". Shorten the list, or move the pool to a larger statefile.");
        }
    }

    private Reply refusal(String file) {
        StringBuilder text = new StringBuilder("No VM was imported. ");
        errors.stream()
                .limit(SHOWN_ERRORS)
                .forEach(error -> text.append(PlainText.of(file + ", " + error)).append('\n'));
        if (errors.size() > SHOWN_ERRORS) {
            text.append("There are ").append(errors.size()).append(" errors in all.");
        }
        return new Reply(2, text.toString().strip());
    }

    private Reply apply(Function<PoolCommand, CompletableFuture<CommandResult>> submit) {
        List<Step> definitions = new ArrayList<>();
        List<Step> starts = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        List<String> leftRunning = new ArrayList<>();
        List<VmList.Entry> entries = vms.values().stream().map(Line::entry).toList();
        for (VmList.Entry entry : entries) {
            VmSpec vm = entry.vm();
            VmRecord former = known.get(vm.vm());
            if (former == null || !VmSpec.of(former, pool).equals(vm)) {
                definitions.add(new Step(vm.name(), new PoolCommand.DefineVm(vm.record(pool))));
                if (former != null) {
                    changed.add(vm.name());
                }
            }
            if (!entry.toRun() && shouldRun(vm)) {
                leftRunning.add(vm.name());
            }
        }
        entries.stream()
                .filter(VmList.Entry::toRun)
                .map(VmList.Entry::vm)
                .filter(vm -> !shouldRun(vm))
                .sorted(Comparator.comparingInt(VmSpec::order))
                .forEach(vm -> starts.add(new Step(vm.name(), new PoolCommand.StartVm(vm.vm(), -1))));
        // The master checks the pool's targets against the VMs that it has, so they come last.
        List<List<Step>> phases = List.of(hostSettings, definitions, starts, poolSettings);
        int done = 0;
        for (List<Step> phase : phases) {
            for (int from = 0; from < phase.size(); from += BATCH) {
                List<Step> batch = phase.subList(from, Math.min(phase.size(), from + BATCH));
                List<String> refusals = submitAll(batch, submit);
                done += batch.size() - refusals.size();
                if (!refusals.isEmpty()) {
                    return Reply.refused(PlainText.of(refusals.get(0)) + "\nThe import stopped after " + done + " of "
                            + phases.stream().mapToInt(List::size).sum()
                            + " changes. Fix the problem and run the same command again.");
                }
            }
        }
        return Reply.done(summary(definitions.size() - changed.size(), changed, starts.size(), leftRunning));
    }

    private boolean shouldRun(VmSpec vm) {
        return known.containsKey(vm.vm()) && known.get(vm.vm()).desiredRunning();
    }

    /** Returns the reasons for the commands that were not carried out. */
    private static List<String> submitAll(
            List<Step> batch, Function<PoolCommand, CompletableFuture<CommandResult>> submit) {
        List<CompletableFuture<CommandResult>> results =
                batch.stream().map(Step::command).map(submit).toList();
        List<String> refusals = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            CommandResult result = results.get(i).join();
            if (result.status() != CommandResult.Status.DONE) {
                refusals.add(batch.get(i).subject + ": " + result.sentence());
            }
        }
        return refusals;
    }

    private String summary(int added, List<String> changed, int started, List<String> leftRunning) {
        List<String> lines = new ArrayList<>();
        lines.add("Imported " + vms.size() + (vms.size() == 1 ? " VM: " : " VMs: ") + added + " added, "
                + changed.size() + " changed, " + (vms.size() - added - changed.size()) + " unchanged. Starting "
                + started + " of them.");
        if (!changed.isEmpty()) {
            lines.add("Changed: " + TextTable.few(changed) + ".");
        }
        if (!leftRunning.isEmpty()) {
            lines.add("Still set to run, although the list says otherwise: " + TextTable.few(leftRunning) + ".");
        }
        if (!hostSettings.isEmpty() || !poolSettings.isEmpty()) {
            lines.add("The list's host and pool settings were applied.");
        }
        // A pool may have VMs of the same name, and its backup must still be restored in full.
        Set<String> names = new HashSet<>();
        Set<String> shared = new TreeSet<>();
        for (Line line : vms.values()) {
            if (!names.add(line.entry.vm().name())) {
                shared.add(line.entry.vm().name());
            }
        }
        if (!shared.isEmpty()) {
            lines.add("Warning: several VMs are named " + TextTable.few(List.copyOf(shared))
                    + ", so commands need their ids. To rename one: liveset vm set ID name=NAME");
        }
        return String.join("\n", lines.stream().map(PlainText::of).toList());
    }

    private static LivesetException invalid(String sentence) {
        return new LivesetException(Code.INVALID_CONFIG, sentence);
    }
}
