package dev.liveset.daemon.commands;

import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.status.Placements;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.failover.Rebalancing;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Answers {@code liveset rebalance} with the migrations that restore placement rules and balance. */
final class RebalanceReply {
    private final PoolPicture picture;
    private final Placements placements;
    private final Rebalancing result;

    private RebalanceReply(PoolPicture picture) {
        this.picture = picture;
        placements = new Placements(picture);
        result = placements.rebalancing();
    }

    static Reply to(Request request, PoolPicture picture) {
        if (!picture.hasDisk() || !picture.isSettled()) {
            return request.formatted(Reply.refused("The pool cannot be rebalanced now. To see why: liveset status"));
        }
        RebalanceReply reply = new RebalanceReply(picture);
        return Reply.done(
                request.words().contains("moves") ? reply.forClient() : request.json() ? reply.json() : reply.text());
    }

    /** One line for each migration, with the ids of the VM and its destination, and then a closing sentence. */
    private String forClient() {
        StringBuilder lines = new StringBuilder();
        result.moves()
                .forEach(move -> lines.append(vm(move).vm())
                        .append(' ')
                        .append(picture.pool().idOf(move.to()).value())
                        .append('\n'));
        return lines
                + (result.moves().isEmpty()
                        ? nothing()
                        : "Migrated " + TextTable.count(result.moves().size(), "VM") + ".")
                + remarks().stream().map(remark -> " " + remark).collect(Collectors.joining());
    }

    private String text() {
        List<String> lines = new ArrayList<>();
        if (result.moves().isEmpty()) {
            lines.add(nothing());
        } else {
            TextTable table = new TextTable("VM", "FROM", "TO");
            result.moves()
                    .forEach(move -> table.add(vm(move).name(), picture.name(move.from()), picture.name(move.to())));
            lines.add(table.toString());
            lines.add(TextTable.count(result.moves().size(), "migration")
                    + (result.isFewest() ? ", the fewest possible." : "."));
        }
        lines.addAll(remarks());
        if (!result.moves().isEmpty()) {
            lines.add("Nothing was changed. To migrate: liveset rebalance --apply");
        }
        return String.join("\n", lines);
    }

    private String nothing() {
        return result.stillBroken().isEmpty()
                ? "The pool is balanced, and no placement rule is broken."
                : "No migration was found that would help.";
    }

    private List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        placements.stillBroken(result).forEach(rule -> remarks.add("Stays broken: " + PlainText.of(rule)));
        if (result.isPartial()) {
            remarks.add("More migrations may be needed after these; run the command again then.");
        } else if (!remarks.isEmpty()) {
            remarks.add("No suitable host has room, or the pool would tolerate too few failures.");
        }
        return remarks;
    }

    private String json() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put(
                "moves",
                result.moves().stream()
                        .map(move -> new TreeMap<>(Map.of(
                                "vm",
                                vm(move).name(),
                                "from",
                                picture.name(move.from()),
                                "to",
                                picture.name(move.to()))))
                        .toList());
        all.put("fewest", result.isFewest());
        all.put("partial", result.isPartial());
        all.put("still_broken", placements.stillBroken(result));
        return JsonText.of(all);
    }

    private VmRecord vm(Rebalancing.Move move) {
        return picture.table().vms().get(move.vm());
    }
}
