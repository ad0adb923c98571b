package dev.liveset.sim.years;

import dev.liveset.member.JournalEvent;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import dev.liveset.sim.years.Moment.Wish;

/** For each type of event, what must have held in the simulated world if the journal has it. */
final class Events {
    private Events() {}

    static boolean hold(JournalEvent event, Past past) {
        return switch (event.type()) {
            case VM_ADDED -> past.vm(event.vm(), vm -> vm.wish() != Wish.REMOVE);
            case VM_STARTED, VM_MIGRATED, VM_RESTARTED ->
                past.vm(event.vm(), vm -> vm.host().equals(event.hostName()));
            case VM_LOST -> past.vm(event.vm(), vm -> vm.harm() == Harm.LOST);
            case VM_DOWN -> past.vm(event.vm(), vm -> !vm.runs() && vm.harm() != Harm.LOST);
            case VM_STOPPED -> past.vm(event.vm(), vm -> !vm.runs());
            case VM_REMOVED -> past.vm(event.vm(), vm -> vm.wish() == Wish.REMOVE);
            case HOST_ADDED -> past.host(event.host(), host -> host.absence() == Absence.NEW);
            // After an outage, a host in maintenance may join for a moment, in which its member never calls itself
            // online.
            case HOST_JOINED ->
                past.host(
                        event.host(),
                        host -> host.isOnline() || host.isArmed() && host.absence() == Absence.MAINTENANCE);
            case HOST_FAILED -> past.host(event.host(), Moment.Host::hasFailed);
            case HOST_LEFT -> past.host(event.host(), host -> host.absence() != Absence.NONE);
            case HOST_MAINTENANCE -> past.host(event.host(), host -> host.absence() == Absence.MAINTENANCE);
            case HOST_REMOVED -> past.host(event.host(), host -> host.absence() == Absence.REMOVED);
            case MASTER_CHANGED -> past.host(event.host(), Moment.Host::isMaster);
            // A notice is free text, whose reasons are judged too. A pool in which nothing happens has none.
            case VM_NOTICE ->
                isDisturbed(past)
                        || past.vm(event.vm(), vm -> !vm.runs())
                        // This hypervisor does not say beforehand which VMs cannot migrate.
                        || past.ever(Moment.Fact.REBALANCING)
                                && past.vm(event.vm(), vm -> vm.guest().kind() == Guest.Kind.DEVICE);
            case HOST_NOTICE -> isDisturbed(past);
            case PROBLEM_RAISED, PROBLEM_ENDED, COMMAND_BEGUN, COMMAND -> true;
            // A host that was away for long says so, but the year listens on all hosts.
            case GAP -> true;
            case OTHER -> false;
        };
    }

    private static boolean isDisturbed(Past past) {
        return past.hasFault()
                || past.anyHost(host -> !host.takesVms())
                || past.ever(Fact.HA_OFF)
                || past.ever(Fact.CHANGING)
                || past.ever(Fact.KEY_CHANGING);
    }
}
