package dev.liveset.tools.campaign;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The range of pool sizes to simulate.
 *
 * @param fewest the number of hosts in the smallest pool
 * @param most the number of hosts in the largest pool
 */
public record PoolSizes(int fewest, int most) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,3})(?:-(\\d{1,3}))?");

    /** Reads {@code 3} or {@code 2-8}; throws {@link LivesetException} for anything else or beyond 2 to 64. */
    public static PoolSizes parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw invalid("Give --hosts as one number or as a range like 2-8; '" + text + "' is neither.");
        }
        int fewest = Integer.parseInt(form.group(1));
        int most = form.group(2) == null ? fewest : Integer.parseInt(form.group(2));
        if (fewest < 2 || most > 64 || most < fewest) {
            throw invalid("A simulated pool has 2 to 64 hosts; " + text + " were asked for.");
        }
        return new PoolSizes(fewest, most);
    }

    /** Just this size. */
    public static PoolSizes of(int hosts) {
        return new PoolSizes(hosts, hosts);
    }
}
