package dev.liveset.sim;

import dev.liveset.member.JournalEvent;
import dev.liveset.sim.checkers.JournalJudge;
import dev.liveset.sim.world.SimPool;
import java.util.List;
import java.util.stream.Stream;

/** Lends the matrix's judge of journals to tests outside this package. */
public final class RealRuns {
    private final SimPool world;
    private final JournalJudge judge;

    /** Begins to watch the VMs of a pool that is at rest, and has this journal. */
    public RealRuns(TestPool pool, List<JournalEvent> history) {
        world = pool.world();
        judge = new JournalJudge(world, history);
        world.showTo(Stream.concat(world.checkers().stream(), Stream.of(judge)).toList());
    }

    /** Stops watching, and returns a sentence for each VM whose journal has invented or missed something. */
    public List<String> compareWith(List<JournalEvent> history) {
        world.showTo(world.checkers().stream()
                .filter(checker -> !checker.equals(judge))
                .toList());
        return judge.faults(history);
    }
}
