package dev.liveset.daemon.compat;

import dev.liveset.HostId;
import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.Member;
import dev.liveset.member.RebalancePlan;
import dev.liveset.recovery.VmList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Answers four requests of release 0.2.0 with today's commands, for the scripts that still send them. */
@SuppressWarnings("deprecation") // The requests carry the lines of VmList.
public final class EarlierRequests {
    private EarlierRequests() {}

    /** @param today answers one of today's requests */
    public static Optional<Reply> answer(Request request, Member member, Function<List<String>, Reply> today) {
        List<String> words = request.words();
        if (!words.isEmpty() && words.get(0).equals("why-all")) {
            List<String> why = new ArrayList<>(request.options());
            why.addAll(List.of(Flag.ALL.word(), "why"));
            why.addAll(words.subList(1, words.size()));
            return Optional.of(today.apply(why));
        }
        String verb = String.join(" ", words.subList(0, Math.min(2, words.size())));
        if (!List.of("vm check", "vm import", "rebalance moves").contains(verb)) {
            return Optional.empty();
        }
        List<String> ready = Stream.concat(request.options().stream(), Stream.of("pool", "get", "name-label"))
                .toList();
        Reply online = today.apply(ready);
        if (online.code() != 0) {
            return Optional.of(online);
        } else if (verb.equals("rebalance moves")) {
            return Optional.of(
                    Reply.done(moves(member.operations().planRebalance().join())));
        }
        String line = String.join(" ", words.subList(2, words.size())).strip();
        boolean isVm = VmList.readSettings(line, member.config()).isEmpty();
        VmList.Entry entry = isVm ? VmList.readLine(line, member.config()) : null;
        String name = isVm ? PlainText.of(entry.vm().name()) : "";
        if (verb.equals("vm check")) {
            return Optional.of(Reply.done(name));
        }
        Reply imported = today.apply(List.of("vm", "import-list", "the request", line));
        String added = name + " was added to the pool" + (isVm && entry.toRun() ? " and will start." : ".");
        return Optional.of(request.formatted(imported.code() == 0 && isVm ? Reply.done(added) : imported));
    }

    /** One line for each migration, with the ids of the VM and its destination, and then a closing sentence. */
    private static String moves(RebalancePlan plan) {
        StringBuilder text = new StringBuilder();
        plan.moves()
                .forEach(move ->
                        text.append(move.vm() + " " + HostId.of(move.to()).value() + "\n"));
        text.append(
                plan.moves().isEmpty()
                        ? "No migration is planned."
                        : "Migrated " + TextTable.count(plan.moves().size(), "VM") + ".");
        plan.stillBroken().forEach(rule -> text.append(" Stays broken: ").append(PlainText.of(rule)));
        return text
                + (plan.isPartial() ? " More migrations may be needed after these; run the command again then." : "");
    }
}
