package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Plays patch nights. {@code -Dliveset.nights=1-300} chooses the seeds, and a single seed prints its log.
 *
 * <p>A seed gives a pool of 2 to 64 hosts with the shipped defaults. It is filled up to what the loss of one host
 * allows, with mixed sizes and rules, and with VMs that are pinned, unprotected, unable to migrate or in a backup. Of 16
 * or more hosts, only the master and one other are updated. A host is left out if the test's own packing finds no room
 * for its VMs.
 *
 * <p>A refusal, a needless stop, a false event or alert, and a VM that could return but does not each fail the night. So
 * does taking more than 1.2 times what the links, boots and rejoins need. If a host dies, every protected VM that has
 * room must run. A plan must name what then happens to each VM. After a patch that breaks its host, no further host may
 * be begun once the pool could know, and the update must name the cause and resume after the repair.
 */
@Tag("slow")
class NightsTest {
    @Test
    void shouldGoThroughAndEndAsItBegan() {
        play(true, false, "1-4");
    }

    @Test
    void shouldRunEveryProtectedVmThatHasRoomAfterAHostHasDied() {
        play(true, true, "1-4");
    }

    @Test
    void shouldRebootPlainlyAndEndAsItBegan() {
        play(false, false, "5-8");
    }

    @Test
    void shouldRebootPlainlyAndOutlastAHostsDeath() {
        play(false, true, "5-8");
    }

    @Test
    void shouldDoToEachVmWhatThePlanHasSaid() {
        update(false);
    }

    @Test
    void shouldStopOnceThePoolCouldKnowThatAPatchHasBrokenAHost() {
        update(true);
    }

    /** In this night, the master records a migration at the moment at which it leaves. */
    @Test
    void shouldRecordTheLastMigrationOfALeavingMasterOnce() {
        assertEquals(List.of(), new Night(772070281, false).play(false).harms());
    }

    /** In this night, a host starts a VM before it has the journal's entry that adds the VM. */
    @Test
    void shouldRecordTheFirstStartOfAVmOnce() {
        assertEquals(List.of(), new Night(118980016, true).play(false).harms());
    }

    /** In this night, seven VMs are not back, and the sixth is the only one that must be started by hand. */
    @Test
    void shouldGiveEveryPieceOfAdviceWhenTooManyVmsAreNotBackToListThem() {
        assertEquals(List.of(), new UpdateNight(118980078).play(true).harms());
    }

    /** In this night, the last check falls into the moment at which a crashed host joins again. */
    @Test
    void shouldNoticeACrashedHostThatHasOnlyJustJoinedAgain() {
        assertEquals(List.of(), new UpdateNight(20270088).play(true).harms());
    }

    /** In this night, the master crashes between the last check and the note of the next host's turn. */
    @Test
    void shouldBeginNoHostAfterWaitingForANewMaster() {
        assertEquals(List.of(), new UpdateNight(570000005).play(true).harms());
    }

    /** In this night, the operator starts a VM as advised, while the pool still misses its target. */
    @Test
    void shouldAdmitTheStartThatItHasAdvised() {
        assertEquals(List.of(), new UpdateNight(570000017).play(true).harms());
    }

    private static long[] seeds(String usual) {
        String[] range = System.getProperty("liveset.nights", usual).split("-", 2);
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]))
                .toArray();
    }

    private static void update(boolean withDamage) {
        long[] seeds = seeds("1-4");
        List<String> failures = new ArrayList<>();
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed : seeds) {
            UpdateNight.Result night = new UpdateNight(seed).play(withDamage);
            if (seeds.length == 1) {
                night.log().forEach(System.out::println);
            }
            if (!night.harms().isEmpty()) {
                failures.add("Night " + seed + " (" + night.title() + "): " + Words.few(night.harms()));
            }
            night.counts().forEach((what, count) -> counts.merge(what, count, Integer::sum));
        }
        System.out.println("failed=" + failures.size() + " " + counts);
        assertTrue(failures.isEmpty(), String.join("\n", failures));
    }

    private static void play(boolean isUpdate, boolean withDeath, String usual) {
        long[] seeds = seeds(usual);
        List<String> failures = new ArrayList<>();
        DoubleSummaryStatistics ratios = new DoubleSummaryStatistics();
        long vms = 0;
        long atHome = 0;
        int skipped = 0;
        for (long seed : seeds) {
            Night.Result night = new Night(seed, isUpdate).play(withDeath);
            if (seeds.length == 1) {
                night.log().forEach(System.out::println);
            }
            if (!night.harms().isEmpty()) {
                failures.add("Night " + seed + " (" + night.title() + "): " + Words.few(night.harms()));
            }
            if (night.ratio() > 0) {
                ratios.accept(night.ratio());
            }
            vms += night.vms();
            atHome += night.atHome();
            skipped += night.skipped();
        }
        System.out.printf(
                Locale.ROOT,
                "failed=%d vms=%d atHome=%d hostsWithoutRoom=%d meanRatio=%.2f worstRatio=%.2f%n",
                failures.size(),
                vms,
                atHome,
                skipped,
                ratios.getAverage(),
                Math.max(0, ratios.getMax()));
        assertTrue(failures.isEmpty(), String.join("\n", failures));
    }
}
