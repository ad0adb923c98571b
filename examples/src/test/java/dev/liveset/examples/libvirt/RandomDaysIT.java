package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays {@link RandomDay}s, each after its {@link RandomMigrations}, on two real libvirt daemons. The judge knows nothing of the mirror: there
 * are never two writers, no image is corrupt, and the guest's counter never goes back. The VM must also run again:
 * by itself after a lost mount, and after a chore with no help but the printed advice, and libvirtd may log only the errors that the administrator has seen.
 *
 * <p>{@code -Dliveset.days=1-200} selects the seeds, and {@code -Dliveset.days.jar=FILE} another build.
 */
@Tag("slow")
class RandomDaysIT {
    private static final String SEEDS = System.getProperty("liveset.days", "2053,2124");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private DaemonPair pair;

    @Test
    void shouldHarmNoData() throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        assumeTrue(Files.exists(Path.of("/usr/bin/swtpm_setup")), "needs swtpm-tools");
        assumeTrue(Files.exists(Path.of("/usr/share/OVMF")), "needs ovmf");
        List<String> failures = new ArrayList<>();
        try {
            for (long seed : seeds()) {
                List<String> found = play(seed);
                System.out.println("day " + seed + ": " + (found.isEmpty() ? "ok" : found.get(0)));
                if (!found.isEmpty()) {
                    // The story belongs in the message, because CI keeps neither the output nor the hosts' logs.
                    failures.add("-Dliveset.days=" + seed + ": " + String.join("\n  ", found));
                }
            }
        } finally {
            if (pair != null) {
                pair.close();
            }
        }
        assertEquals(List.of(), failures, "The hosts' logs are in " + directory);
    }

    private static long[] seeds() {
        return Stream.of(SEEDS.split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])))
                .toArray();
    }

    /** Returns what went wrong, followed by the story of the day; or nothing. */
    private List<String> play(long seed) throws Exception {
        if (pair == null) {
            pair = new DaemonPair(directory.resolve(Long.toString(seed)), System.getProperty("liveset.days.jar", ""));
            pair.set("storage-limit = 5s");
            pair.start();
        }
        RandomDay day = new RandomDay(pair, "day" + seed, RandomDay.pullsCable(seed));
        RandomMigrations night = new RandomMigrations(pair, seed);
        List<String> found = new ArrayList<>();
        String end = "the day has ended";
        try {
            found.addAll(night.play());
            if (found.isEmpty()
                    && day.play(
                            RandomDay.draw(seed),
                            RandomDay.mishap(seed),
                            RandomDay.chore(seed),
                            RandomDay.trap(seed))) {
                return List.of();
            }
        } catch (DaemonPair.StuckException e) {
            end = e.getMessage();
        }
        String status = pair.ask("h1", "status").text();
        for (String host : LibvirtPair.NAMES) {
            pair.powerOff(host);
        }
        found.addAll(day.harm());
        found.addAll(RandomDay.corruptImages(pair));
        found.addAll(List.of(end, status));
        found.addAll(night.story());
        found.addAll(day.story());
        pair.close();
        pair = null;
        return found;
    }
}
