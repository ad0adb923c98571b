package dev.liveset.member.history;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLink;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.member.view.HostFailure;
import dev.liveset.member.view.StoredEvent;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.runtime.support.EventText;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Turns what one host alone has seen into entries. Pure. */
public final class Notices {
    /** Two reports of a failure within this time are about the same one. */
    private static final long SAME_FAILURE_MILLIS = 60_000;

    private Notices() {}

    /** Empty for what the journal learns in another way. */
    static Optional<JournalEntry> of(
            PoolEvent event, PoolConfig pool, PoolStatus status, HostConfig self, long nowMillis) {
        String sentence;
        if (event instanceof PoolEvent.Warning warning) {
            return of(warning.news(), status, self, nowMillis);
        } else if (event instanceof PoolEvent.RestartFailed failed) {
            if (status != null && status.table().find(failed.vm()) == null) {
                return Optional.empty(); // It is being added and has never run. Its problem will tell why.
            }
            sentence = EventText.failedStart(failed, nameOf(failed.vm(), status));
            return Optional.of(ofVm(failed.vm(), status, sentence, nowMillis));
        } else if (event instanceof PoolEvent.WouldHaveFenced fenced) {
            sentence = "This host would have been fenced: "
                    + fenced.verdict().code().cause() + ".";
            return Optional.of(ofHost(self, sentence, nowMillis)
                    .with(Field.CAUSE, fenced.verdict().code()));
        }
        return EventText.warning(event, host -> pool.host(host).name())
                .map(warning -> ofHost(self, warning, nowMillis));
    }

    static Optional<JournalEntry> of(PoolNews news, PoolStatus status, HostConfig self, long nowMillis) {
        if (news instanceof PoolNews.EndedDuringMove) {
            return Optional.empty(); // The start that follows says so itself.
        } else if (news.vm() != null) {
            return Optional.of(ofVm(news.vm(), status, news.sentence(), nowMillis));
        }
        boolean isEnd = news instanceof PoolNews.HostFenced
                || news instanceof PoolNews.FoundDead
                || news instanceof PoolNews.HostLeft;
        boolean isSeenByAll = news instanceof PoolNews.DiskLost || news instanceof PoolNews.NetworkLost;
        return isEnd || isSeenByAll && !JournalLink.records(status)
                ? Optional.empty()
                : Optional.of(ofHost(self, news.sentence(), nowMillis));
    }

    private static JournalEntry ofVm(VmId vm, PoolStatus status, String sentence, long nowMillis) {
        return JournalEntry.of(JournalEvent.Type.VM_NOTICE, nowMillis, sentence).about(vm, nameOf(vm, status));
    }

    /** @param status null if there is none yet */
    public static String nameOf(VmId vm, PoolStatus status) {
        VmRecord known = status == null ? null : status.table().find(vm);
        return known == null ? vm.toString() : known.name();
    }

    private static JournalEntry ofHost(HostConfig self, String sentence, long nowMillis) {
        return JournalEntry.of(JournalEvent.Type.HOST_NOTICE, nowMillis, self.name() + ": " + sentence)
                .about(self);
    }

    static JournalEntry ofFailure(JournalEvent.Type type, HostConfig host, HostFailure failure) {
        return JournalEntry.of(type, failure.atMillis(), failure.withoutTime())
                .about(host)
                .with(Field.CAUSE, failure.code());
    }

    /**
     * Returns the failures of a host that the journal lacks: those that no master has seen, as when the whole pool lost
     * power, and causes that became known later.
     */
    static List<JournalEntry> ofUnrecorded(HostConfig host, List<HostFailure> failures, List<Positioned> history) {
        return failures.stream()
                .filter(failure -> failure.code() != VerdictCode.LEFT && failure.code() != VerdictCode.START_REFUSED)
                .map(failure -> ofFailure(JournalEvent.Type.HOST_NOTICE, host, failure))
                .filter(notice -> history.stream()
                        .noneMatch(event -> isSame(event.entry(), notice)
                                && StoredEvent.of(event) instanceof JournalEvent.HostEvent))
                .sorted(Comparator.comparingLong(JournalEntry::millis))
                .toList();
    }

    private static boolean isSame(JournalEntry one, JournalEntry other) {
        // Only the host itself reports its return, so the time is exact.
        boolean isReturn = one.get(Field.CAUSE).equals(VerdictCode.NO_LAST_WORDS.name());
        return Math.abs(one.millis() - other.millis()) <= (isReturn ? 0 : SAME_FAILURE_MILLIS)
                && one.get(Field.CAUSE).equals(other.get(Field.CAUSE))
                && one.get(Field.HOST).equals(other.get(Field.HOST));
    }
}
