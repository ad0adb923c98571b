package dev.liveset.sim.years;

import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import dev.liveset.sim.years.Moment.Wish;
import java.util.Optional;

/** For each type of event, what must have held in the simulated world if the journal has it, and in a view after it. */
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

    /** Whether a view that was taken at the event shows it. */
    static boolean isShown(JournalEvent event, PoolView view) {
        Optional<VmView> vm = event.vm().flatMap(view::vm);
        Optional<HostView> host = event.host().flatMap(view::host);
        return switch (event.type()) {
            case VM_ADDED -> vm.isPresent();
            case VM_REMOVED -> vm.isEmpty();
            case VM_STARTED, VM_MIGRATED, VM_RESTARTED ->
                vm.filter(one -> isUpOn(one, event)).isPresent();
            case VM_LOST, VM_DOWN -> vm.filter(one -> isUpOn(one, event)).isEmpty();
            case VM_STOPPED ->
                vm.filter(one -> one.state() != VmView.State.STOPPED).isEmpty();
            case HOST_ADDED -> host.isPresent();
            case HOST_REMOVED -> host.isEmpty();
            case HOST_JOINED -> host.filter(HostView::isLive).isPresent();
            case HOST_FAILED, HOST_LEFT, HOST_MAINTENANCE ->
                host.filter(HostView::isLive).isEmpty();
            case MASTER_CHANGED -> host.filter(HostView::isMaster).isPresent();
            default -> true;
        };
    }

    /** The pool may have ordered the VM's next move, which the simulated world does not show yet. */
    private static boolean isUpOn(VmView vm, JournalEvent event) {
        return vm.host().map(HostView::id).equals(event.host())
                && (vm.state() == VmView.State.RUNNING
                        || vm.state() == VmView.State.PAUSED
                        || vm.state() == VmView.State.MIGRATING);
    }

    /** Whether something has happened since the event that a view may show instead. */
    static boolean isOvertaken(JournalEvent event, Past since) {
        return switch (event.type()) {
            case VM_ADDED -> since.vm(event.vm(), vm -> vm.wish() == Wish.REMOVE);
            case VM_STARTED, VM_MIGRATED, VM_RESTARTED ->
                since.vm(event.vm(), vm -> vm.wish() != Wish.RUN || !vm.host().equals(event.hostName()))
                        || since.host(event.host(), host -> host.defect() != Moment.Defect.NONE);
            case VM_LOST, VM_DOWN -> since.vm(event.vm(), Moment.Vm::runs);
            case VM_STOPPED -> since.vm(event.vm(), vm -> vm.wish() == Wish.RUN || vm.wish() == Wish.RESTART);
            case HOST_ADDED -> since.host(event.host(), host -> host.absence() == Absence.REMOVED);
            case HOST_JOINED -> since.host(event.host(), host -> !host.isOnline());
            case HOST_FAILED, HOST_LEFT, HOST_MAINTENANCE ->
                since.host(event.host(), host -> host.isArmed() || host.isOnline());
            case MASTER_CHANGED -> since.host(event.host(), host -> !host.isMaster());
            default -> false;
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
