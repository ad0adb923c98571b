package dev.liveset.sim.years;

import dev.liveset.fencing.VerdictCode;
import dev.liveset.sim.years.Moment.Defect;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What must have held in the simulated world if a pool states a reason, as a verdict or in a sentence. */
final class Reasons {
    private record Phrase(String topic, Pattern words, Predicate<Past> condition) {
        Phrase(String topic, String words, Predicate<Past> condition) {
            this(topic, Pattern.compile(words), condition);
        }
    }

    private static final List<Phrase> PHRASES = List.of(
            new Phrase("a rack", "\\brack\\b", past -> false),
            new Phrase("a missing watchdog", "Set up a (hardware )?watchdog", past -> false),
            new Phrase("a restored statefile", "was restored|restored snapshot|outdated data", past -> false),
            new Phrase("another tool", "[Aa]nother tool|outside the pool's control", past -> false),
            new Phrase(
                    "a hung hypervisor",
                    "hypervisor on \\w+ is hung|hypervisor does not",
                    past -> past.ever(Defect.HYPERVISOR)),
            new Phrase("a fence", "was fenced", past -> past.ever(Defect.CABLE) || past.ever(Defect.STORAGE_PATH)),
            new Phrase("one host's storage", "It still works on", past -> past.ever(Defect.STORAGE_PATH)),
            new Phrase("a key", "\\bkeys?\\b", past -> past.ever(Fact.KEY_CHANGING)),
            new Phrase("a dead host's locks", "host's locks", past -> past.anyHost(Moment.Host::hasFailed)),
            new Phrase("a host's failure", "when that host failed|after \\w+ failed", Past::hasFault),
            new Phrase("HA being off", "HA is off,", past -> past.ever(Fact.HA_OFF)),
            new Phrase(
                    "a crash",
                    "guest has crashed|ended unexpectedly",
                    past -> past.ever(moment -> moment.vms().stream().anyMatch(vm -> vm.harm() == Harm.CRASHED))));

    private Reasons() {}

    /** Returns what the text blames without a cause. */
    static Optional<String> falseOneIn(String text, Past past) {
        return PHRASES.stream()
                .filter(phrase -> phrase.words.matcher(text).find() && !phrase.condition.test(past))
                .map(Phrase::topic)
                .findFirst();
    }

    /** Whether this can be why the host has dropped out. */
    static boolean hold(VerdictCode cause, Optional<UUID> host, Past past) {
        return switch (cause) {
            case HOST_REMOVED, HOST_RESET, HOST_RESTARTED, NO_LAST_WORDS -> past.host(host, Moment.Host::hasFailed);
            case LEFT -> past.host(host, one -> one.absence() != Moment.Absence.NONE);
            case START_REFUSED -> past.host(host, one -> one.isUp() && !one.isOnline());
            case STATEFILE_LOST -> past.host(host, one -> one.defect() == Defect.STORAGE_PATH);
            case NETWORK_LOST -> past.host(host, one -> one.defect() == Defect.CABLE);
            case FENCE_REQUESTED, EVICTED -> past.host(host, one -> one.hasFailed() && one.isUp());
            case BOTH_LOST,
                    RULE2_BROKEN,
                    FAULT_HANDLING_STUCK,
                    WATCHDOG_STARVED,
                    TIME_JUMPED,
                    STATEFILE_REPLACED,
                    HEALTH_CHECK_FAILED,
                    OPERATOR,
                    AGENT_FAILED,
                    HOST_POWERED_OFF,
                    STARTED,
                    MASTER_CHANGED,
                    VM_RESTARTED -> false;
        };
    }
}
