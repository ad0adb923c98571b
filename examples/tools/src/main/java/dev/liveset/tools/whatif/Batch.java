package dev.liveset.tools.whatif;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.words.NearestWord;
import java.io.PrintWriter;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Evaluates a file with one pool per line in JSON, and prints the results as CSV. */
final class Batch {

    private static final Set<String> MEMBERS =
            Set.of("id", "hosts", "free_mib", "free", "vm_mib", "vm", "vm_host", "bad_sets");

    /** Members that only an inventory may have. Ignoring them in a batch would make the promise too high. */
    private static final Set<String> OF_INVENTORIES = Set.of(
            "reserved_mib",
            "reserved",
            "enabled",
            "alive",
            "protection",
            "order",
            "allowed_hosts",
            "allowed",
            "migrating_to",
            "to",
            "group",
            "groups",
            "resources",
            "vms");

    private static final Pattern FORMULA = Pattern.compile("[=+@\\-].*");
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+([.,][0-9]+)?");

    private final FailoverPlanner planner;
    private final PrintWriter out;
    private final Warnings cautions;
    private final CsvWriter csv;
    private int doubtful;

    Batch(FailoverPlanner planner, PrintWriter out, Warnings cautions) {
        this.planner = planner;
        this.out = out;
        this.cautions = cautions;
        this.csv = CsvWriter.builder()
                .quoteStrategy(new OtherSeparators())
                .lineDelimiter(LineDelimiter.PLATFORM)
                .bufferSize(0)
                .build(out);
    }

    /** Also quotes semicolons. In many countries a spreadsheet begins a new cell there, which could hold a formula. */
    private static final class OtherSeparators implements QuoteStrategy {
        @Override
        public boolean quoteValue(int line, int field, String value) {
            return value.indexOf(';') >= 0;
        }
    }

    /** Returns the fewest host failures that one of the pools tolerates. */
    int answer(String file, List<String> lines) {
        int fewest = Integer.MAX_VALUE;
        boolean withSets = lines.stream().anyMatch(line -> line.contains("\"bad_sets\""));
        out.println("id,simultaneous,sequential,tolerate,upper_bound,seconds" + (withSets ? ",unplaced" : ""));
        if (lines.stream().noneMatch(Batch::isPool)) {
            throw InputError.at(file, 1, 1, "a pool as a JSON object in a line of its own");
        }
        for (int i = 0; i < lines.size(); i++) {
            if (isPool(lines.get(i))) {
                fewest = Math.min(fewest, answer(file, read(file, i + 1, lines.get(i)), i + 1, withSets));
            }
        }
        out.flush();
        return fewest;
    }

    /** Whether the line is neither a comment nor a Markdown code fence. */
    private static boolean isPool(String line) {
        return !line.isBlank() && !line.startsWith("#") && !line.startsWith("```");
    }

    private static JsonValue read(String file, int number, String line) {
        if (!line.strip().startsWith("{") || !line.strip().endsWith("}")) {
            throw InputError.at(file, number, 1, "a pool in this line, from { to }, and nothing else");
        }
        return JsonReader.read(file, number, line);
    }

    private int answer(String file, JsonValue line, int number, boolean withSets) {
        Map<String, JsonValue> fields = line.object("a pool");
        fields.forEach(Batch::refuseUnknown);
        PlannerPool pool = pool(line, fields);
        question(file, pool, number);
        long start = System.nanoTime();
        FailoverPromise promise = planner.maxHostFailuresToTolerate(pool);
        double seconds = (System.nanoTime() - start) / 1e9;
        int unplaced = fields.containsKey("bad_sets") ? unplaced(pool, fields.get("bad_sets")) : 0;
        String id = fields.containsKey("id") ? fields.get("id").label("id") : "line-" + number;
        List<String> cells = new ArrayList<>(List.of(
                text(id),
                Integer.toString(promise.simultaneous().promised()),
                Integer.toString(promise.sequential().promised()),
                Integer.toString(promise.tolerate()),
                Integer.toString(promise.upperBound()),
                String.format(Locale.ROOT, "%.7f", seconds)));
        if (withSets) {
            cells.add(Integer.toString(unplaced));
        }
        csv.writeRecord(cells);
        out.flush();
        return promise.tolerate();
    }

    /**
     * Warns about implausible VM sizes, for the first few lines only. Hosts are not checked because their free memory
     * may be small.
     */
    private void question(String file, PlannerPool pool, int line) {
        UnitCheck sizes = new UnitCheck(file);
        IntStream.range(0, pool.hostCount())
                .mapToObj(pool::host)
                .max(Comparator.comparingLong(PlannerHost::memoryMib))
                .ifPresent(largest -> sizes.host(largest, line));
        for (int v = 0; v < pool.vmCount(); v++) {
            sizes.vm(pool.vm(v), line);
        }
        List<String> doubts = sizes.doubts();
        if (!doubts.isEmpty() && doubtful++ < Warnings.SHOWN) {
            doubts.forEach(cautions::add);
        }
    }

    /** Rejects a member that looks like a typo. Other unknown members are ignored as annotations. */
    private static void refuseUnknown(String name, JsonValue value) {
        if (MEMBERS.contains(name)) {
            return;
        }
        if (OF_INVENTORIES.contains(name)) {
            throw value.mistake(
                    "no member \"" + name
                            + "\", which only an inventory may have; subtract it from free_mib, or describe this pool in an inventory");
        }
        NearestWord.of(name, MEMBERS).ifPresent(near -> {
            throw value.mistake("a known member and not \"" + name + "\"; write \"" + near + "\"");
        });
    }

    /** Escapes an id that a spreadsheet would interpret as a formula. */
    private static String text(String id) {
        String plain = PlainText.of(id);
        boolean formula =
                FORMULA.matcher(plain).matches() && !NUMBER.matcher(plain).matches();
        return formula ? "'" + plain : plain;
    }

    private static PlannerPool pool(JsonValue line, Map<String, JsonValue> fields) {
        JsonValue freeField = either(line, fields, "free_mib", "free");
        JsonValue vmField = either(line, fields, "vm_mib", "vm");
        JsonValue homeField = either(line, fields, "vm_host", "vm_host");
        long[] free = freeField.mibs("free memory", RoundingMode.DOWN, 0);
        long[] vm = vmField.mibs("VM memory", RoundingMode.UP, 1);
        long[] home = homeField.numbers("vm_host", -1, free.length - 1L);
        if (home.length != vm.length) {
            throw homeField.mistake("one host for each of the " + vm.length + " VMs, not " + home.length);
        }
        JsonValue hosts = fields.get("hosts");
        if (hosts != null && hosts.number("hosts", 0, Integer.MAX_VALUE) != free.length) {
            throw hosts.mistake("the number of entries of free memory, " + free.length);
        }
        int[] homes = new int[home.length];
        for (int i = 0; i < homes.length; i++) {
            homes[i] = (int) home[i];
        }
        try {
            return PlannerPool.of(free, vm, homes);
        } catch (IllegalArgumentException e) {
            throw line.mistake("a pool that the planner accepts: " + e.getMessage());
        }
    }

    private static JsonValue either(JsonValue line, Map<String, JsonValue> fields, String name, String other) {
        JsonValue value = fields.getOrDefault(name, fields.get(other));
        if (value == null) {
            throw line.mistake("a member \"" + name + "\"" + (name.equals(other) ? "" : " or \"" + other + "\""));
        }
        return value;
    }

    private int unplaced(PlannerPool pool, JsonValue sets) {
        int unplaced = 0;
        for (JsonValue set : sets.list("bad_sets")) {
            BitSet lost = new BitSet();
            for (long host : set.numbers("a set of hosts", 0, pool.hostCount() - 1L)) {
                lost.set((int) host);
            }
            unplaced += planner.plan(pool, lost).isComplete() ? 0 : 1;
        }
        return unplaced;
    }
}
