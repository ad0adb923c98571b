package dev.liveset.tools.campaign;

import java.util.ArrayList;
import java.util.List;

/**
 * Defines the schedules of a campaign. They are spread evenly over the pool sizes, and each size uses consecutive
 * seeds.
 *
 * @param fewestHosts the size of the smallest pool
 * @param mostHosts the size of the largest pool
 * @param firstSeed the first seed for each size
 * @param schedules the total number of schedules
 * @param part the part of them that runs here
 */
public record CampaignPlan(int fewestHosts, int mostHosts, long firstSeed, long schedules, CampaignPart part) {
    /** The number of schedules in this part. */
    long ownSchedules() {
        long sum = 0;
        for (int hosts = fewestHosts; hosts <= mostHosts; hosts++) {
            sum += own(hosts).size();
        }
        return sum;
    }

    private SeedRange own(int hosts) {
        return part.of(new SeedRange(hosts, firstSeed, firstSeed + share(hosts) - 1));
    }

    /** The number of schedules for this pool size. */
    long share(int hosts) {
        int sizes = mostHosts - fewestHosts + 1;
        return schedules / sizes + (hosts - fewestHosts < schedules % sizes ? 1 : 0);
    }

    /** Returns the remaining seeds in ranges of at most this size, alternating between the pool sizes. */
    public List<SeedRange> open(SeedSet done, long pieceSize) {
        List<List<SeedRange>> pieces = new ArrayList<>();
        for (int hosts = fewestHosts; hosts <= mostHosts; hosts++) {
            List<SeedRange> ofPool = new ArrayList<>();
            for (SeedRange gap : done.gaps(own(hosts))) {
                for (long first = gap.first(); first <= gap.last(); first += pieceSize) {
                    ofPool.add(new SeedRange(hosts, first, Math.min(gap.last(), first + pieceSize - 1)));
                }
            }
            pieces.add(ofPool);
        }
        List<SeedRange> inTurn = new ArrayList<>();
        int longest = pieces.stream().mapToInt(List::size).max().orElse(0);
        for (int turn = 0; turn < longest; turn++) {
            for (List<SeedRange> ofPool : pieces) {
                if (turn < ofPool.size()) {
                    inTurn.add(ofPool.get(turn));
                }
            }
        }
        return inTurn;
    }
}
