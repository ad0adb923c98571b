package dev.liveset.quorum;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the moments at which the processes of one service were master. They share Linux's monotonic clock. */
final class Masterships {
    /** Two answers of one master are 10 ms apart, or somewhat more on a busy machine. */
    private static final long SAME_TERM_NANOS = 250_000_000L;

    private record Yes(int host, long askedNanos, long answeredNanos) {}

    private final List<Yes> answers = new ArrayList<>();

    synchronized void add(int host, long askedNanos, long answeredNanos) {
        answers.add(new Yes(host, askedNanos, answeredNanos));
    }

    /** Returns the host that has said yes last, or 0 if none has since that time. */
    synchronized int masterSince(long nanos) {
        Yes last = answers.isEmpty() ? null : answers.get(answers.size() - 1);
        return last != null && last.askedNanos - nanos > 0 ? last.host : 0;
    }

    /** Forgets all but the last answer, with which the next measurement begins. */
    synchronized void restart() {
        answers.subList(0, answers.size() - 1).clear();
    }

    /** Returns the sum of the gaps between two masters, and of those in which one master said no. */
    synchronized double secondsWithout() {
        List<Yes> sorted = sorted();
        long sum = 0;
        for (int i = 1; i < sorted.size(); i++) {
            long gap = sorted.get(i).askedNanos - sorted.get(i - 1).askedNanos;
            sum += sorted.get(i).host != sorted.get(i - 1).host || gap > SAME_TERM_NANOS ? gap : 0;
        }
        return sum / 1e9;
    }

    /** Whether a host said yes within another's term: after one of its answers, and shortly before the next. */
    synchronized boolean hadTwo() {
        List<Yes> sorted = sorted();
        for (int i = 1; i + 1 < sorted.size(); i++) {
            Yes before = sorted.get(i - 1);
            Yes between = sorted.get(i);
            Yes after = sorted.get(i + 1);
            boolean isEnclosed = before.answeredNanos < between.askedNanos && between.answeredNanos < after.askedNanos;
            if (isEnclosed && before.host == after.host && between.host != before.host) {
                return true;
            }
        }
        return false;
    }

    private List<Yes> sorted() {
        return answers.stream()
                .sorted(Comparator.comparingLong(Yes::askedNanos))
                .toList();
    }
}
