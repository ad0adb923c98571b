package dev.liveset.sim.world;

import dev.liveset.member.Failover;
import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.support.Background;
import dev.liveset.runtime.ToldVerdict;
import java.util.List;
import java.util.UUID;

/** A journal that takes its answers and its simulated time from a member, which may be another one for each call. */
public abstract class ForwardingJournal extends Journal implements Background.Source {
    /** Returns the journal of the member that answers now. */
    protected abstract Journal best();

    @Override
    public Background background() {
        return ((Background.Source) best()).background();
    }

    @Override
    public List<JournalEvent> history() {
        return best().history();
    }

    @Override
    public List<JournalEvent> history(UUID hostOrVm) {
        return best().history(hostOrVm);
    }

    @Override
    public List<ToldVerdict> verdicts(UUID host) {
        return best().verdicts(host);
    }

    @Override
    public List<Problem> openProblems() {
        return best().openProblems();
    }

    @Override
    public List<Failover> failovers() {
        return best().failovers();
    }

    @Override
    public String cursor() {
        return best().cursor();
    }

    @Override
    public List<JournalEvent> after(long position) {
        return best().after(position);
    }
}
