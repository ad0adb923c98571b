package dev.liveset.sim.pairs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A row of the table of exceptions, {@code limits.txt}: harm that a pool cannot safely avoid.
 *
 * @param situation what must come together
 * @param result what then happens, and why
 * @param remedy what the operator can do
 * @param example the name of a pair that needs this row
 * @param mostHostsReset how many healthy hosts it may reset, each of them once
 * @param onlyIf what must have been true when the harm was done
 */
public record Limit(
        String situation,
        String result,
        String remedy,
        String example,
        int mostHostsReset,
        List<Circumstance> onlyIf,
        List<Excuse> excuses) {
    /** Allows these pairs one kind of harm. */
    public record Excuse(Harm harm, NamePattern pairs) {}

    /** Reads the table. */
    public static List<Limit> table() {
        try (InputStream in = Limit.class.getResourceAsStream("limits.txt")) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .collect(Collectors.joining("\n"));
            return Arrays.stream(text.strip().replaceAll("\n +", " ").split("\n\n+"))
                    .map(Limit::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Limit parse(String row) {
        Map<String, String> fields = row.lines()
                .map(line -> line.split(": ", 2))
                .collect(Collectors.toMap(field -> field[0], field -> field[1]));
        List<Excuse> excuses = Arrays.stream(Harm.values())
                .filter(harm -> harm != Harm.UNSAFE && fields.containsKey(harm.word()))
                .flatMap(harm -> Arrays.stream(fields.get(harm.word()).split(" "))
                        .map(pattern -> new Excuse(harm, new NamePattern(pattern))))
                .toList();
        String hosts = fields.getOrDefault("hosts-reset", "0");
        return new Limit(
                fields.get("situation"),
                fields.get("result"),
                fields.get("remedy"),
                fields.get("example"),
                hosts.equals("all") ? Integer.MAX_VALUE : Integer.parseInt(hosts),
                Stream.ofNullable(fields.get("only-if"))
                        .flatMap(words -> Arrays.stream(words.split(" ")))
                        .map(Circumstance::named)
                        .toList(),
                excuses);
    }

    public boolean excuses(Outcome outcome, Harm harm) {
        List<Integer> resets = outcome.resets();
        boolean isWithin = resets.size() <= mostHostsReset && Set.copyOf(resets).size() == resets.size();
        return (harm != Harm.RESET || isWithin)
                && outcome.circumstances().get(harm).containsAll(onlyIf)
                && excuses.stream().anyMatch(excuse -> excuse.harm == harm && excuse.pairs.test(outcome.pair()));
    }
}
