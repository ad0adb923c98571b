package dev.liveset.sim.years;

import dev.liveset.member.Problem;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;

/** Decides whether someone must act on an alert. Planned work that goes as ordered pages nobody. */
final class Pages {
    private Pages() {}

    static boolean isNeeded(Problem alert, Past past) {
        if (past.anyHost(host -> host.absentQuarters() >= Moment.HOUR)) {
            return true;
        } else if (alert.vm().isPresent()) {
            return past.vm(alert.vm(), vm -> vm.harm() != Harm.NONE)
                    || past.ever(Moment::hasOutage)
                    || waitsForALongReboot(alert, past);
        } else if (alert.code() == Problem.Code.OVERCOMMITTED) {
            return past.ever(Fact.TARGET_CHOSEN)
                    || past.anyHost(host -> host.defect() != Moment.Defect.NONE)
                    || isTooFull(past);
        }
        return past.hasFault();
    }

    /** OPERATING.md promises this alert after 15 minutes. */
    private static boolean waitsForALongReboot(Problem alert, Past past) {
        return alert.code() == Problem.Code.VM_NEEDS_ABSENT_HOST
                && past.host(
                        alert.host(), host -> host.absence() == Moment.Absence.SHUTDOWN && host.absentQuarters() > 0);
    }

    /** Whether the pool would miss its target even with all of its hosts. */
    private static boolean isTooFull(Past past) {
        return past.ever(moment -> !moment.toleratesAFailure(moment.hosts().stream()
                .filter(host -> host.absence() != Moment.Absence.REMOVED)
                .map(Moment.Host::name)
                .toList()));
    }
}
