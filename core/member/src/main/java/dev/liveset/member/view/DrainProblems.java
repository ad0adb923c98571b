package dev.liveset.member.view;

import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.view.MoveReasons.Delay;
import dev.liveset.member.view.MoveReasons.Outlook;
import dev.liveset.words.Words;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds what holds up the maintenance of a host. Pure. */
final class DrainProblems {
    private static final int OVERDUE_MINUTES = 15;
    private static final long OVERDUE_MILLIS = TimeUnit.MINUTES.toMillis(OVERDUE_MINUTES);

    private DrainProblems() {}

    /** @param drain null if this host has not seen the maintenance begin yet */
    static Optional<Problem> of(SeenHost host, MoveReasons reasons, DrainTimes.Drain drain, long nowMillis) {
        List<String> inTheWay = host.seenVms().stream()
                .filter(reasons::isInTheWay)
                .map(SeenVm::name)
                .toList();
        boolean isBusy = host.seenVms().stream().anyMatch(reasons::isBusy);
        // A host with many VMs may take longer, as long as they keep leaving.
        boolean isOverdue =
                drain != null && nowMillis - (isBusy ? drain.begunMillis() : drain.progressMillis()) >= OVERDUE_MILLIS;
        if (inTheWay.isEmpty() && !isBusy && !isOverdue) {
            return Optional.empty();
        }
        List<Delay> all = reasons.on(host);
        List<Delay> held = all.stream()
                .filter(delay -> delay.outlook() != Outlook.UNDER_WAY)
                .toList();
        List<Delay> shown = held.isEmpty() ? all : held;
        Code code = !inTheWay.isEmpty()
                ? Code.HOST_CANNOT_DRAIN
                : isOverdue ? Code.HOST_DRAIN_OVERDUE : Code.HOST_DRAIN_WAITS;
        String what = switch (code) {
            case HOST_CANNOT_DRAIN ->
                " is entering maintenance, but these VMs cannot migrate: " + Words.few(inTheWay) + ".";
            case HOST_DRAIN_OVERDUE ->
                " has been entering maintenance for more than " + OVERDUE_MINUTES + " minutes."
                        + (all.isEmpty() ? " It has no VMs left, but has not left the pool." : "");
            default -> " is entering maintenance, which has to wait.";
        };
        return Optional.of(Finding.of(
                        code,
                        host.name() + what + MoveReasons.reasons(shown),
                        (MoveReasons.advice(shown) + " To keep " + host.name()
                                        + " in the pool, cancel the maintenance.")
                                .strip())
                .about(host.config()));
    }
}
