package dev.liveset.member.view;

import dev.liveset.PoolConfig;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.words.Advice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Why and when a host dropped out of the pool, in an operator's words. One failure leaves several verdicts: the host's
 * announcement, its removal, and its last words on the statefile. They are combined here.
 *
 * @param host the host's name
 * @param code the most informative of the verdicts
 * @param atMillis when the host was last known to run
 * @param detail the verdicts in the protocol's terms
 */
public record HostFailure(String host, VerdictCode code, long atMillis, String detail) {
    private static final Set<VerdictCode> REMOVALS = Set.of(
            VerdictCode.HOST_REMOVED, VerdictCode.HOST_RESET, VerdictCode.HOST_RESTARTED, VerdictCode.HOST_POWERED_OFF);

    /** A host announces its fencing with its last sign of life. This allows for a delay in recording either. */
    private static final long ANNOUNCED_WITHIN_MILLIS = 5_000;

    /** A host's last words are read right after its removal. This allows for slow storage. */
    private static final long READ_WITHIN_MILLIS = 15_000;

    private static final String RESTORE_STORAGE = "Restore the storage first, then check the other hosts.";

    /** Returns the failures that the verdicts about one host describe, newest first. */
    public static List<HostFailure> in(String host, List<ToldVerdict> verdicts) {
        List<ToldVerdict> own = new ArrayList<>(verdicts.stream()
                .filter(told ->
                        told.verdict().code().endsLife() || told.verdict().code() == VerdictCode.NO_LAST_WORDS)
                .toList());
        List<HostFailure> failures = new ArrayList<>();
        for (ToldVerdict removal : verdicts) {
            if (REMOVALS.contains(removal.verdict().code())) {
                long lastSign = removal.wallClockMillis() - silenceMillis(removal.verdict());
                List<ToldVerdict> reasons = own.stream()
                        .filter(told -> isFencing(told.verdict().code())
                                && told.wallClockMillis() >= lastSign - ANNOUNCED_WITHIN_MILLIS
                                && told.wallClockMillis() <= removal.wallClockMillis() + READ_WITHIN_MILLIS)
                        .toList();
                own.removeAll(reasons);
                Verdict best = (reasons.isEmpty() ? removal : reasons.get(0)).verdict();
                String detail = (reasons.isEmpty() ? "" : detail(best) + ". ") + detail(removal.verdict());
                failures.add(new HostFailure(host, best.code(), lastSign, detail));
            }
        }
        for (ToldVerdict told : own) {
            failures.add(new HostFailure(host, told.verdict().code(), told.wallClockMillis(), detail(told.verdict())));
        }
        failures.sort(Comparator.comparingLong(HostFailure::atMillis).reversed());
        return failures;
    }

    /** How long a removed host had been silent on both the network and the statefile; 0 if that is not known. */
    public static long silenceMillis(Verdict removal) {
        return removal.evidence().stream()
                .flatMap(evidence -> evidence.ages().stream())
                .filter(age -> age.channel() != Evidence.Channel.TIMER && age.millis() >= 0)
                .mapToLong(Evidence.Age::millis)
                .min()
                .orElse(0);
    }

    private static String detail(Verdict verdict) {
        return verdict.code() + ": " + verdict.words();
    }

    private static boolean isFencing(VerdictCode code) {
        return code.endsLife() && code != VerdictCode.LEFT && code != VerdictCode.START_REFUSED;
    }

    /** What happened, as a sentence. */
    public String withoutTime() {
        return host
                + switch (code) {
                    case HOST_REMOVED -> " stopped responding on both the network and the statefile.";
                    case HOST_RESTARTED -> " went down and rebooted.";
                    case HOST_POWERED_OFF -> " stopped responding and is powered off.";
                    case NO_LAST_WORDS -> " came back after a power failure, a crash or a watchdog reset.";
                    case LEFT -> " left the pool cleanly.";
                    case START_REFUSED -> " could not join the pool.";
                    default -> " was fenced: " + code.cause() + ".";
                };
    }

    /** Whether the host has reset itself for a reason that it gave. */
    public boolean isFence() {
        return isFencing(code) && code != VerdictCode.NO_LAST_WORDS;
    }

    /** Like {@link #advice()}, but does not recommend the policy that the pool has. */
    public String advice(PoolConfig.Policy policy) {
        return code == VerdictCode.RULE2_BROKEN && policy == PoolConfig.Policy.MAJORITY ? RESTORE_STORAGE : advice();
    }

    /** What to check, as a sentence. */
    public String advice() {
        return switch (code) {
            case STATEFILE_LOST -> "Check " + host + "'s path to the storage.";
            case NETWORK_LOST -> "Check " + host + "'s network link.";
            case BOTH_LOST, FENCE_REQUESTED -> "Check " + host + "'s network link and its path to the storage.";
            case RULE2_BROKEN ->
                RESTORE_STORAGE + " If the storage runs on these hosts, " + Advice.USE_MAJORITY.words() + ".";
            case FAULT_HANDLING_STUCK -> "Check the network and the storage of all hosts.";
            case WATCHDOG_STARVED, TIME_JUMPED ->
                "Check " + host + " for overload, hung storage, or a snapshot or suspend of the machine.";
            case STATEFILE_REPLACED -> "Find out who changed the statefile's disk.";
            case HEALTH_CHECK_FAILED -> "Check the management agent and the VM storage on " + host + ".";
            case AGENT_FAILED -> "Please report this as a bug, with the log of " + host + ".";
            case OPERATOR, LEFT -> "Start Liveset on " + host + ".";
            case START_REFUSED -> "For the reason, check the status on " + host + ".";
            case HOST_RESET, HOST_RESTARTED, NO_LAST_WORDS -> "Check the previous boot's log on " + host + ".";
            case HOST_REMOVED ->
                "Check " + host + "'s power, console and cables. It rejoins by itself once it has booted.";
            default -> "Check " + host + "'s power and console. It rejoins by itself once it has booted.";
        };
    }
}
