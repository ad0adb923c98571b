package dev.liveset.tools.whatif;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the output of {@code xe vm-list params=NAME --minimal}, which is a comma-separated list with one value for each
 * VM. The output does not name the parameter, so the text must include the commands, as a terminal or {@code sh -x}
 * shows them.
 */
final class XeColumns {
    private static final Pattern COMMAND = Pattern.compile("\\bxe\\s+(host|vm)-list\\s+(.*--minimal.*)");
    private static final int LONGEST_COMMAND = 500;
    private static final int MOST_VALUES = 200_000;
    private static final String PARAMS = "params=";

    /** Without one of these the pool would seem to have more room than it has. */
    private static final Map<String, List<String>> NEEDED = Map.of(
            "host", List.of("uuid", "name-label", "memory-total", "memory-overhead", "host-metrics-live", "enabled"),
            "vm",
                    List.of(
                            "name-label",
                            "power-state",
                            "resident-on",
                            "memory-static-max",
                            "memory-overhead",
                            "is-control-domain",
                            "ha-restart-priority"));

    private record Column(ForeignRecord place, List<String> values) {}

    private final String file;
    /** By the kind of thing, and then by xe's name for the value. */
    private final Map<String, Map<String, Column>> tables = new LinkedHashMap<>();

    private XeColumns(String file) {
        this.file = file;
    }

    /** Whether the text begins with such a command. */
    static boolean fits(String text) {
        return text.lines().limit(ForeignParser.HEADED).anyMatch(line -> command(line) != null);
    }

    /** Passes on each host and VM. */
    static void read(String file, String text, Consumer<ForeignRecord> each) {
        XeColumns reader = new XeColumns(file);
        Iterator<String> lines = text.lines().iterator();
        for (int line = 1; lines.hasNext(); line++) {
            Matcher command = command(lines.next());
            if (command != null) {
                reader.take(line++, command, lines.hasNext() ? lines.next() : "");
            }
        }
        reader.tables.forEach((kind, columns) -> reader.rows(kind, columns, each));
    }

    private static Matcher command(String line) {
        Matcher command = COMMAND.matcher(line);
        return line.length() <= LONGEST_COMMAND && command.find() ? command : null;
    }

    private void take(int line, Matcher command, String answer) {
        ForeignRecord place = new ForeignRecord(file, line, "", Map.of());
        String name = "uuid";
        for (String word : command.group(2).strip().split("\\s+", -1)) {
            if (word.matches(PARAMS + "[\\w-]+")) {
                name = word.substring(PARAMS.length());
            } else if (!word.equals("--minimal")) {
                throw place.wrong(
                        "with '" + word
                                + "' the lists may not belong together; ask for one parameter without a filter, as in params=name-label --minimal");
            }
        }
        if (command(answer) != null) {
            throw place.wrong("the command has no output below it; keep that line, even if it is empty");
        }
        Column former = tables.computeIfAbsent(command.group(1), kind -> new LinkedHashMap<>())
                .put(name, new Column(place, values(answer, place)));
        if (former != null) {
            throw place.wrong(
                    "'" + name + "' is asked for in line " + former.place.line() + " too; remove one of them");
        }
    }

    /** Splits at commas. A backslash escapes a following comma or backslash. */
    private static List<String> values(String answer, ForeignRecord place) {
        List<String> values = new ArrayList<>();
        StringBuilder value = new StringBuilder();
        for (int at = 0; at < answer.length(); at++) {
            char next = answer.charAt(at);
            if (next != ',') {
                value.append(next == '\\' && at + 1 < answer.length() ? answer.charAt(++at) : next);
            } else if (values.size() + 1 < MOST_VALUES) {
                values.add(value.toString());
                value.setLength(0);
            } else {
                throw place.wrong("the output has more than " + MOST_VALUES + " values; give the lists of one pool");
            }
        }
        values.add(value.toString());
        return values;
    }

    private void rows(String kind, Map<String, Column> columns, Consumer<ForeignRecord> each) {
        Column first = columns.values().iterator().next();
        List<String> missing = NEEDED.get(kind).stream()
                .filter(name -> !columns.containsKey(name))
                .toList();
        if (!missing.isEmpty()) {
            throw first.place.wrong("the lists lack " + String.join(", ", missing) + "; add 'xe " + kind
                    + "-list params=NAME --minimal' and its output for each, or give 'xe " + kind
                    + "-list params=all' instead");
        }
        for (Column column : columns.values()) {
            if (column.values.size() != first.values.size()) {
                throw column.place.wrong("the output has " + column.values.size() + " values, but that of line "
                        + first.place.line() + " has " + first.values.size()
                        + "; export all lists at the same time, each on one line");
            }
        }
        for (int row = 0; row < first.values.size(); row++) {
            Map<String, String> values = new LinkedHashMap<>();
            for (Map.Entry<String, Column> column : columns.entrySet()) {
                values.put(column.getKey(), column.getValue().values.get(row));
            }
            each.accept(new ForeignRecord(file, first.place.line(), "", values));
        }
    }
}
