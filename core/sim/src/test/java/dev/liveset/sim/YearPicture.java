package dev.liveset.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Draws what happened to a pool, a row for each month: what broke above the line, and every host that went below it. */
public final class YearPicture {
    private static final Pattern BROKE =
            Pattern.compile(" *([0-9.]+)  pool +# (hang-all-storage|fail-all-storage|cut-all-links) for ([0-9.]+)");
    private static final Pattern WENT = Pattern.compile(" *([0-9.]+)  (h[0-9]+) +dead \\((.*)\\)");
    private static final int ROW = 34;
    private static final int LEFT = 70;
    private static final double PIXELS_A_SECOND = 0.75;

    private final List<String> shapes = new ArrayList<>();
    private int months;
    private int reboots;
    private int needless;

    /** Adds a month, as its story tells it. */
    public void add(List<String> story) {
        int line = 60 + ROW * months++;
        text(8, line + 4, "month " + months);
        shapes.add(String.format(Locale.ROOT, "<path d='M%d %d H%d' stroke='#999'/>", LEFT, line, LEFT + x(1_130)));
        for (String told : story) {
            Matcher broke = BROKE.matcher(told);
            Matcher went = WENT.matcher(told);
            if (broke.matches()) {
                boolean network = broke.group(2).startsWith("cut");
                shapes.add(String.format(
                        Locale.ROOT,
                        "<rect x='%d' y='%d' width='%d' height='9' fill='%s'/>",
                        LEFT + x(Double.parseDouble(broke.group(1))),
                        line - 10,
                        Math.max(3, x(Double.parseDouble(broke.group(3)))),
                        network ? "#36c" : "#e90"));
            } else if (went.matches()) {
                boolean rebooted = went.group(3).equals("reset");
                reboots += rebooted ? 1 : 0;
                needless += rebooted ? 0 : 1;
                int at = LEFT + x(Double.parseDouble(went.group(1)));
                shapes.add(String.format(
                        Locale.ROOT,
                        "<circle cx='%d' cy='%d' r='3' fill='%s'/>",
                        at,
                        line + 6,
                        rebooted ? "#555" : "#d00"));
                text(at + 5, line + 11, went.group(2));
            }
        }
    }

    private void text(int x, int y, String words) {
        shapes.add(String.format(Locale.ROOT, "<text x='%d' y='%d'>%s</text>", x, y, words));
    }

    private static int x(double seconds) {
        return (int) Math.round(seconds * PIXELS_A_SECOND);
    }

    /** The picture as SVG. */
    public String svg() {
        String head = String.format(
                Locale.ROOT,
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='11'>",
                LEFT + x(1_150),
                50 + ROW * months);
        text(8, 16, "16 hosts, 1 % of all packets lost; the quiet time between is left out");
        text(
                8,
                32,
                "orange: the storage fails over. blue: the only switch restarts. grey: a host reboots (" + reboots
                        + "). red: a host was reset for no reason (" + needless + ").");
        return head + "\n" + String.join("\n", shapes) + "\n</svg>\n";
    }
}
