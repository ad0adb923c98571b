package dev.liveset.tools.whatif;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Turns the rows of an RVTools sheet, from a CSV file or a workbook, into {@link ForeignRecord}s. */
final class RvtoolsTable {
    private static final Pattern KEY_COLUMN = Pattern.compile("(?i)powerstate|# memory");
    private static final Pattern TOTAL = Pattern.compile("(?i)(?:grand |sub)?(?:totals?|sum|summe|gesamt):?");

    /** The display names of the columns in an export with -DBColumnNames, whose capitals vary between versions. */
    private static final Map<String, String> DISPLAY_NAMES = Map.ofEntries(
            Map.entry("vhostname", "Host"),
            Map.entry("vhostdatacenter", "Datacenter"),
            Map.entry("vhostcluster", "Cluster"),
            Map.entry("vhostmemorysize", "# Memory"),
            Map.entry("vhostvms", "# VMs"),
            Map.entry("vhostinmaintenancemode", "in Maintenance Mode"),
            Map.entry("vhostvisdkserver", "VI SDK Server"),
            Map.entry("vinfovmname", "VM"),
            Map.entry("vinfouuid", "VM UUID"),
            Map.entry("vinfopowerstate", "Powerstate"),
            Map.entry("vinfotemplate", "Template"),
            Map.entry("vinfosrmplaceholder", "SRM Placeholder"),
            Map.entry("vinfomemory", "Memory"),
            Map.entry("vinfohost", "Host"),
            Map.entry("vinfoharestartpriority", "HA Restart Priority"),
            Map.entry("vinfoclusterrule", "Cluster rule(s)"));

    private final String file;
    private final Consumer<ForeignRecord> each;
    private final Warnings cautions;
    private List<String> columns = List.of();
    private int skipped;

    RvtoolsTable(String file, Consumer<ForeignRecord> each, Warnings cautions) {
        this.file = file;
        this.each = each;
        this.cautions = cautions;
    }

    void row(int line, List<String> given) {
        List<String> cells = given.stream().map(String::strip).toList();
        List<String> filled = cells.stream().filter(cell -> !cell.isEmpty()).toList();
        List<String> names = cells.stream()
                .map(cell -> DISPLAY_NAMES.getOrDefault(cell.toLowerCase(Locale.ROOT), cell))
                .toList();
        if (isHeading(names)) {
            columns = names;
        } else if (columns.isEmpty() || filled.isEmpty() || isTotal(filled)) {
            return;
        } else if (filled.size() == 1) {
            InputLimit.SKIPPED.check(++skipped);
            cautions.add(file + ", line " + line + ": skipped '" + filled.get(0) + "', which is alone in its row.");
        } else {
            each.accept(record(line, cells));
        }
    }

    private ForeignRecord record(int line, List<String> cells) {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (int i = 0; i < columns.size(); i++) {
            values.putIfAbsent(columns.get(i), i < cells.size() ? cells.get(i) : "");
        }
        ForeignRecord record = new ForeignRecord(file, line, "", values);
        if (cells.stream().skip(columns.size()).anyMatch(cell -> !cell.isEmpty())) {
            throw record.wrong("the row has more cells than there are column names; put quotation marks around"
                    + " values such as \"8,192\", or give the .xlsx file");
        }
        return record;
    }

    private static boolean isHeading(List<String> filled) {
        return filled.stream().anyMatch(cell -> KEY_COLUMN.matcher(cell).matches())
                && filled.stream().anyMatch(cell -> cell.equalsIgnoreCase("Host") || cell.equalsIgnoreCase("VM"));
    }

    /** Detects a totals row, which would be mistaken for a host. A VM with such a name also has a state. */
    private static boolean isTotal(List<String> filled) {
        List<String> words = filled.stream()
                .filter(cell -> cell.chars().anyMatch(Character::isLetter))
                .toList();
        return words.size() == 1 && TOTAL.matcher(words.get(0)).matches();
    }
}
