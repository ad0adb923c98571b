package dev.liveset.tools.whatif;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.words.Words;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Draws the pool as a self-contained HTML file, with a row for each host. The left side shows the pool today. The right
 * side shows where the VMs would go after a failure that the pool cannot tolerate, with the VMs that do not fit listed
 * below.
 */
final class PoolDiagram {

    private static final int MARGIN = 16;
    private static final int NAMES = 150;
    private static final int BAR = 440;
    private static final int AMOUNTS = 110;
    private static final int TOP = 60;

    /** Rows are this high while there are few of them, and low beyond that, so that 64 fit on a screen or two. */
    private static final int HIGH = 34;

    private static final int LOW = 18;
    private static final int FEW = 16;

    /** This many VMs that find no place are named. */
    private static final int NAMED = 20;

    private final PlannerPool pool;
    private final FailoverPromise promise;
    private final FailoverPlan plan;
    private final BitSet lost = new BitSet();
    private final Labels words;

    PoolDiagram(PlannerPool pool, FailoverPromise promise, SearchingPlanner planner) {
        this.pool = pool;
        this.promise = promise;
        words = new Labels(pool);
        breaking(planner).ifPresent(broken -> broken.lostHosts().forEach(lost::set));
        plan = planner.plan(pool, lost);
    }

    private Optional<CounterExample> breaking(SearchingPlanner planner) {
        return promise.simultaneous()
                .counterExample()
                .or(() -> promise.sequential().counterExample())
                .or(() -> planner.beyondBound(pool));
    }

    String html() {
        String title = promise.fitsNow()
                ? "Tolerates " + Words.count(promise.tolerate(), "host failure") + " (bound " + promise.upperBound()
                        + ")"
                : "The VMs that should run do not fit even now";
        int rowHeight = pool.hostCount() <= FEW ? HIGH : LOW;
        int height = TOP + pool.hostCount() * rowHeight + MARGIN;
        int width = right() + BAR + AMOUNTS + MARGIN;
        Svg svg = new Svg();
        draw(svg, rowHeight);
        return "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>" + Svg.escaped(title)
                + "</title><style>\nbody{font:14px sans-serif;margin:1.5em;max-width:" + width + "px}\n" + Svg.STYLE
                + "\n</style></head><body>\n<h1>" + Svg.escaped(title) + "</h1>\n<p>" + legend()
                + "</p>\n<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + width + " " + height
                + "\" width=\"100%\">\n" + svg + "</svg>\n" + leftOver() + "</body></html>\n";
    }

    private static int right() {
        return MARGIN + NAMES + BAR + AMOUNTS;
    }

    private static String legend() {
        return "<span class=\"key own\"></span> runs there <span class=\"key moved\"></span> restarts there"
                + " <span class=\"key lost\"></span> is lost <span class=\"key left\"></span> does not fit <span class=\"key reserved\"></span> reserved. Point at a block for its name and size.";
    }

    private void draw(Svg svg, int rowHeight) {
        HostRow row = new HostRow(pool, plan, lost, svg, BAR, rowHeight);
        svg.text("head", MARGIN + NAMES, TOP - 34, "Today");
        svg.text(
                "head",
                right(),
                TOP - 34,
                lost.isEmpty() ? "No failure was found that leaves a VM without a host" : after());
        row.axis(MARGIN + NAMES, TOP);
        row.axis(right(), TOP);
        for (int h = 0; h < pool.hostCount(); h++) {
            double y = TOP + h * (double) rowHeight;
            svg.text(
                    "host-name",
                    MARGIN,
                    y + rowHeight / 2.0 + 4,
                    Svg.brief(pool.host(h).name(), 20));
            row.today(h, MARGIN + NAMES, y);
            row.after(h, right(), y);
        }
    }

    private String after() {
        int hosts = lost.cardinality();
        return hosts > 3
                ? "After the loss of " + hosts + " hosts"
                : "After the loss of "
                        + Svg.brief(words.hosts(lost.stream().boxed().toList()), 50);
    }

    private String leftOver() {
        List<LeftOver> left = plan.leftOver();
        if (left.isEmpty()) {
            return "";
        }
        long mib = left.stream().mapToLong(one -> pool.vm(one.vm()).memoryMib()).sum();
        StringBuilder list = new StringBuilder("<h2>No room for " + Words.count(left.size(), "VM") + ", " + Svg.gib(mib)
                + "</h2>\n<ul class=\"left-over\">\n");
        left.stream()
                .limit(NAMED)
                .forEach(one -> list.append("<li>")
                        .append(Svg.escaped(words.leftOver(one)))
                        .append("</li>\n"));
        if (left.size() > NAMED) {
            list.append("<li>and ").append(left.size() - NAMED).append(" more</li>\n");
        }
        return list.append("</ul>\n").toString();
    }
}
