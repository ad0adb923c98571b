package dev.liveset.daemon.status;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.control.Verb;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.VmSpec;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Renders the commands that only show the pool, in the daemon and in the command line alike. */
public final class Reports {
    private static final long ADVICE_SECONDS = 3;

    private static final Set<Verb> VERBS = EnumSet.of(Verb.STATUS, Verb.WHY, Verb.VM_LIST, Verb.HOST_LIST, Verb.HA_MAX);

    private Reports() {}

    public static boolean has(Verb verb) {
        return VERBS.contains(verb);
    }

    /** Whether the report is short however many VMs the pool has. */
    public static boolean isShort(Verb verb, Request request) {
        boolean hasAllEvents =
                verb == Verb.WHY && request.arguments().isEmpty() && (request.json() || request.has(Flag.ALL));
        return verb != Verb.VM_LIST && !hasAllEvents;
    }

    /**
     * Throws {@link LivesetException} if the request names something that the pool does not have.
     *
     * @param guestNames is asked only if the report has guests outside the pool
     */
    public static Reply of(
            Verb verb, Request request, Pool pool, PoolView view, Supplier<Map<UUID, String>> guestNames) {
        boolean showsGuests = verb == Verb.STATUS
                && view.hosts().stream().anyMatch(host -> !host.otherGuests().isEmpty());
        StatusFormatter status = new StatusFormatter(view, showsGuests ? guestNames.get() : Map.of());
        boolean json = request.json();
        String text = switch (verb) {
            case WHY -> why(request, pool, view);
            case VM_LIST -> json ? status.vmsJson(labels(request)) : status.vms(labels(request));
            case HOST_LIST -> json ? status.hostsJson(labels(request)) : status.hosts(labels(request));
            case HA_MAX -> status.max(json);
            default -> json ? status.statusJson() : status.status(request.has(Flag.VERBOSE)) + advice(pool);
        };
        return Reply.done(text.stripTrailing());
    }

    private static Map<String, String> labels(Request request) {
        for (String pair : request.arguments()) {
            if (!pair.matches("(?s)[^+=-][^=]*=.*")) {
                throw LivesetException.invalid("'" + pair + "' is no label; write KEY=VALUE.");
            }
        }
        return VmSpec.parseLabels(String.join(",", request.arguments()));
    }

    /** The status does not depend on the advice, which can take long in a large pool. */
    private static String advice(Pool pool) {
        return pool.operations()
                .rebalanceAdvice()
                .exceptionally(failure -> Optional.empty())
                .completeOnTimeout(Optional.empty(), ADVICE_SECONDS, TimeUnit.SECONDS)
                .join()
                .map(gain -> "\nAdvice: " + gain + "\n  To see the plan: liveset rebalance\n")
                .orElse("");
    }

    private static String why(Request request, Pool pool, PoolView view) {
        WhyText why =
                new WhyText(pool, view, request.arguments().stream().findFirst().orElse(null));
        return request.json() ? why.json() : why.text(request.has(Flag.ALL), request.has(Flag.VERBOSE));
    }
}
