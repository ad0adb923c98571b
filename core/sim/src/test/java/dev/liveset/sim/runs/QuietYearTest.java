package dev.liveset.sim.runs;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.sim.RunReport;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.Simulation;
import dev.liveset.sim.YearPicture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The life of sixteen hosts that nobody would call eventful: every week a host reboots and the storage fails over, every month
 * the only switch restarts, and one packet in a hundred is lost. A host is reset only when it reboots. A build plays one month,
 * {@code -Dliveset.sim.months=12} a year, and draws it in {@code target/quiet-year.svg}. What happens lies further apart than the
 * pool needs to get over it; the quiet time between is left out.
 */
@Tag("release")
class QuietYearTest {
    private static final int MONTHS = Integer.getInteger("liveset.sim.months", 1);
    private static final int HOSTS = 16;
    private static final int WEEKS = 4;
    private static final int APART = 110;

    private final List<String> lines = new ArrayList<>();
    private final TreeSet<Integer> rebooted = new TreeSet<>();
    private int now;

    private void at(int seconds, String line, Object... arguments) {
        lines.add(seconds + " " + String.format(Locale.ROOT, line, arguments));
    }

    private void storageFailsOver(int week) {
        at(now, week % 2 == 0 ? "hang-all-storage for %d" : "fail-all-storage for %d", 7 + week);
        at(now + 40, "expect-online all");
        now += APART;
    }

    private void hostReboots(int host) {
        rebooted.add(host);
        at(now, "reset h%d", host);
        if (host <= ScenarioPreamble.MAX_VMS) {
            at(now + 12, "expect-vm-among %d all", host);
        }
        at(now + 40, "expect-online all");
        now += APART;
    }

    private void switchRestarts() {
        at(now, "cut-all-links for 60");
        at(now + 59, "expect-online all");
        now += APART + 60;
    }

    private List<String> month(int month) {
        lines.clear();
        rebooted.clear();
        lines.addAll(ScenarioPreamble.lines(HOSTS, ScenarioPreamble.MAX_VMS));
        now = 20;
        for (int week = 0; week < WEEKS; week++) {
            storageFailsOver(week);
            hostReboots((month * WEEKS + week) * 5 % HOSTS + 1);
        }
        switchRestarts();
        StringBuilder died = new StringBuilder();
        for (int host = 1; host <= HOSTS; host++) {
            died.append(rebooted.contains(host) ? '1' : '0');
        }
        at(now, "expect-died %s", died);
        at(now, "expect-online all");
        return lines;
    }

    @Test
    void shouldResetNobodyButWhoReboots() throws IOException {
        SimSettings world = SimSettings.calm().toBuilder().packets(0.01, 0, 0).build();
        Simulation pool = new Simulation(SimPools.fast(HOSTS), world);
        YearPicture picture = new YearPicture();
        for (int month = 0; month < MONTHS; month++) {
            RunReport report = pool.play(month(month), month + 1);
            picture.add(report.story());
            int number = month + 1;
            assertNull(report.violation(), () -> "month " + number + ": " + report.violation());
        }
        Files.writeString(Path.of("target/quiet-year.svg"), picture.svg());
    }
}
