package dev.liveset.agent.step;

import dev.liveset.VmId;
import dev.liveset.fencing.Verdict;
import dev.liveset.recovery.table.PoolNews;
import java.time.Duration;

/** An event that a host reports to your application. Each change is reported once. */
public sealed interface PoolEvent {
    /** The host's state, the liveset, the master or a VM has changed. The event carries the complete new status. */
    record StatusChanged(PoolStatus status) implements PoolEvent {}

    /**
     * A host was removed from the liveset.
     *
     * @param verdict which host was removed, and why
     * @param incarnation the number that identifies the removed host's run; each new run of a host has a higher number
     */
    record HostRemoved(Verdict verdict, long incarnation) implements PoolEvent {}

    /** The host with the given index joined the liveset. */
    record HostJoined(int host) implements PoolEvent {}

    /**
     * The pool now tolerates fewer host failures than its target, or meets the target again.
     *
     * @param raised true if the pool is below its target, and false if it has recovered
     * @param target the number of host failures that the pool should tolerate
     * @param planExistsFor the number of host failures that the pool tolerates now
     */
    record Overcommitted(boolean raised, int target, int planExistsFor) implements PoolEvent {}

    /**
     * The pool tolerates fewer host failures than it did before. This is reported even if the pool still meets its
     * target.
     *
     * @param before the number of host failures that the pool tolerated before
     * @param planExistsFor the number of host failures that the pool tolerates now
     */
    record PromiseDropped(int before, int planExistsFor) implements PoolEvent {}

    /**
     * A VM could not be restarted, because no suitable host was found or the start failed. This event is not repeated
     * until the VM has run again.
     */
    record RestartFailed(VmId vm, String why) implements PoolEvent {}

    /**
     * This host is fencing itself. The event is sent before the reset, but the reset does not wait for the listener.
     */
    record SelfFenced(Verdict verdict) implements PoolEvent {}

    /**
     * A host's section of the statefile is ignored, because its content is valid but older than content that was read
     * there before. Possible causes are a restored snapshot, a cloned disk, a stale cache, or a delayed write from an
     * earlier run of the host. This is reported only once until the section is current again.
     *
     * @param incarnation the number of the host's run that wrote the old content, or 0 if the host never wrote its
     *     section
     * @param sequence the sequence number of that write within that run
     */
    record SectionRolledBack(int host, long incarnation, long sequence) implements PoolEvent {}

    /**
     * The statefile's global section, which holds pool-wide state, has content that is valid but older than content
     * that was read there before. Possible causes are a restored snapshot, a cloned disk, or a delayed write that
     * overwrote a newer one. The pool state in the section is still used. This is reported only once until the section
     * is current again.
     *
     * @param sequence the sequence number of the section that is now on disk
     * @param newest the highest sequence number that was read before
     */
    record GlobalSectionRolledBack(long sequence, long newest) implements PoolEvent {}

    /**
     * This host has overwritten a failed host's section of the statefile, because the section was unreadable and was
     * blocking the failed host's removal. Writing usually repairs a bad block, and the failed host is then removed
     * after the normal wait. Check the disk that holds the statefile.
     *
     * @param unreadable how long the section had been unreadable
     */
    record SectionOverwritten(int host, Duration unreadable) implements PoolEvent {}

    /**
     * This host would have fenced itself, but nothing was reset because the host is in shadow mode, a trial mode that
     * only reports such decisions.
     */
    record WouldHaveFenced(Verdict verdict) implements PoolEvent {}

    /** Something needs the operator's attention. The message describes the problem and what to do. */
    record Warning(PoolNews news) implements PoolEvent {
        /** Creates a warning that is only a message. */
        public Warning(String sentence) {
            this(new PoolNews.Message(sentence));
        }

        public String sentence() {
            return news.sentence();
        }

        /** Shows only the message, which the simulator's log prints and {@code timeline} reads back. */
        @Override
        public String toString() {
            return "Warning[sentence=" + sentence() + "]";
        }
    }
}
