package dev.liveset.failover;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Generated pools with measured answers. The README beside the resources describes them. */
public final class PlannerData {

    private PlannerData() {}

    public static List<String> lines(String name) {
        try (InputStream file = new GZIPInputStream(PlannerData.class.getResourceAsStream("/pools/" + name + ".gz"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static long[] numbers(String line, String field) {
        Matcher matcher = Pattern.compile("\"" + field + "\":\\[([^\\]]*)\\]").matcher(line);
        if (!matcher.find() || matcher.group(1).isBlank()) {
            return new long[0];
        }
        return Arrays.stream(matcher.group(1).split(","))
                .mapToLong(n -> Long.parseLong(n.trim()))
                .toArray();
    }

    public static String id(String line) {
        Matcher matcher = Pattern.compile("\"id\":\"([^\"]*)\"").matcher(line);
        return matcher.find() ? matcher.group(1) : "";
    }

    public static PlannerPool pool(String line) {
        boolean brief = !line.contains("free_mib");
        long[] host = numbers(line, "vm_host");
        return PlannerPool.of(
                numbers(line, brief ? "free" : "free_mib"),
                numbers(line, brief ? "vm" : "vm_mib"),
                Arrays.stream(host).mapToInt(Math::toIntExact).toArray());
    }

    public static List<BitSet> badSets(String line) {
        Matcher matcher = Pattern.compile("\\[([0-9, ]+)\\]").matcher(line.substring(line.indexOf("bad_sets")));
        return matcher.results()
                .map(m -> Arrays.stream(m.group(1).split(","))
                        .mapToInt(n -> Integer.parseInt(n.trim()))
                        .collect(BitSet::new, BitSet::set, BitSet::or))
                .toList();
    }
}
