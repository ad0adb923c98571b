package dev.liveset.sim.runs;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The first lines of a scenario that starts from a pool at rest: every host is online, h1 is master, and VMs run. */
public final class ScenarioPreamble {
    /** When the pool is at rest. */
    public static final double SECONDS = 19.5;

    /** The most VMs that the pool starts in that time. */
    static final int MAX_VMS = 8;

    private ScenarioPreamble() {}

    /** Returns the lines for timings with which each step takes this many times as long. */
    static List<String> lines(int hosts, int vms, int stretch) {
        return lines(hosts, vms).stream()
                .map(line -> line.split(" ", 2))
                .map(parts -> new BigDecimal(parts[0]).multiply(BigDecimal.valueOf(stretch)) + " " + parts[1])
                .toList();
    }

    public static List<String> lines(int hosts, int vms) {
        List<String> lines = new ArrayList<>();
        for (int host = 1; host <= hosts; host++) {
            add(lines, "0 power-on h%d", host);
        }
        // The host that holds the master lock gives it up, so that h1 gets it.
        for (int host = 2; host <= hosts; host++) {
            add(lines, "5.5 yield-master h%d", host);
            add(lines, "8 ask-for-master h%d", host);
        }
        lines.add("9 enable-ha");
        lines.add("9 tolerate 1");
        for (int vm = 1; vm <= vms; vm++) {
            add(lines, "9 define-vm %d", vm);
            add(lines, "9 start-vm %d h%d", vm, (vm - 1) % hosts + 1);
        }
        lines.add("19 expect-online all");
        lines.add("19 expect-master h1");
        for (int vm = 1; vm <= vms; vm++) {
            add(lines, "19 expect-vm %d h%d", vm, (vm - 1) % hosts + 1);
        }
        return lines;
    }

    private static void add(List<String> lines, String format, Object... arguments) {
        lines.add(String.format(Locale.ROOT, format, arguments));
    }
}
