package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.ConfirmedDead;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.Operation;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PlacementRules;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSetting;
import dev.liveset.recovery.regions.VmNote;
import java.nio.charset.StandardCharsets;

/**
 * Applies commands to the pool table, once the master may act. Each method returns null on success, or the reason for
 * refusing the command.
 */
final class TableEditor {
    private static final int MAX_NAME_BYTES = 63;

    private final RecoverySettings settings;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final RestartPlanner restarts;
    private final MaintenanceFlags maintenanceFlags;
    private final Evacuation evacuation;
    private final OrderedStops stops;
    private final AttributeCheck attributeCheck;

    TableEditor(
            RecoverySettings settings,
            MasterTable table,
            AssignmentFacts assignmentFacts,
            RestartPlanner restarts,
            MaintenanceFlags maintenanceFlags,
            Evacuation evacuation,
            OrderedStops stops,
            AttributeCheck attributeCheck) {
        this.settings = settings;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.restarts = restarts;
        this.maintenanceFlags = maintenanceFlags;
        this.evacuation = evacuation;
        this.stops = stops;
        this.attributeCheck = attributeCheck;
    }

    String apply(Operation operation, RecoveryView view, RecoveryActions actions) {
        if (operation instanceof Operation.OnVm on && table.find(on.vm()) == null) {
            return "The pool knows no VM " + on.vm() + "; define it first.";
        } else if (operation instanceof Operation.OnHost on && !isHost(on.host(), view)) {
            return noHost(on.host());
        } else if (operation instanceof Operation.EnableHa enable) {
            table.enableHa(enable.enabled());
            return null;
        } else if (operation instanceof Operation.Tolerate tolerate) {
            return tolerate(tolerate.hostFailures(), view);
        } else if (operation instanceof Operation.DefineVm define) {
            return store(defined(define.vm()), view);
        } else if (operation instanceof Operation.AddVm add) {
            return add(defined(add.vm()), view);
        } else if (operation instanceof Operation.EditVm edit) {
            return edit(edit, view);
        } else if (operation instanceof Operation.EditHost edit) {
            return editHost(edit.host(), edit.changes(), view);
        } else if (operation instanceof Operation.EditPool edit) {
            return editPool(edit.changes(), view);
        } else if (operation instanceof Operation.RemoveVm remove) {
            return remove(remove.vm(), view);
        } else if (operation instanceof Operation.StartVm start) {
            return start(start.vm(), start.preferredHost(), view);
        } else if (operation instanceof Operation.ShutdownVm shutdown) {
            return shutdown(shutdown.vm(), view);
        } else if (operation instanceof Operation.MoveVm move) {
            return move(move.vm(), move.toHost(), view);
        } else if (operation instanceof Operation.Maintenance maintenance) {
            return maintenance(maintenance.host(), view, actions);
        } else if (operation instanceof Operation.LeaveForReboot reboot) {
            evacuation.tryAgain(reboot.host());
            maintenanceFlags.reboot(reboot.host(), view);
            return null;
        } else if (operation instanceof Operation.HostOn on) {
            maintenanceFlags.on(on.host(), view);
            return null;
        } else if (operation instanceof Operation.PoolOff) {
            stops.poolOff(view);
            return null;
        } else if (operation instanceof Operation.PoolOn) {
            stops.poolOn(view);
            return null;
        } else if (operation instanceof Operation.ConfirmDead confirm) {
            return confirm(confirm.host(), view);
        }
        return "This command is not known.";
    }

    private String tolerate(int target, RecoveryView view) {
        int hosts = settings.hostCount() - HostSet.size(view.vacant);
        if (target < 0 || target >= hosts) {
            return "A pool of " + hosts + " hosts can tolerate 0 to " + (hosts - 1) + " host failures; " + target
                    + " was asked for.";
        }
        table.tolerate(target);
        return null;
    }

    private String maintenance(int host, RecoveryView view, RecoveryActions actions) {
        evacuation.tryAgain(host);
        String refusal = evacuation.refusal(host, view, actions);
        if (refusal == null) {
            maintenanceFlags.maintenance(host, view);
        }
        return refusal;
    }

    private String editHost(int host, Attributes changes, RecoveryView view) {
        Attributes after = table.hostAttributes(host).merge(changes);
        String refusal = attributeCheck.refusal(Attribute.Scope.HOST, table.hostAttributes(host), after, false, view);
        if (refusal == null) {
            table.setHostAttributes(host, after);
        }
        return refusal;
    }

    private String editPool(Attributes changes, RecoveryView view) {
        Attributes after = table.poolAttributes().merge(changes);
        String refusal = attributeCheck.refusal(Attribute.Scope.POOL, table.poolAttributes(), after, false, view);
        if (refusal == null) {
            table.setPoolAttributes(after);
        }
        return refusal;
    }

    /** Returns the record with all the given settings. They may have been read from a table, with its notes. */
    private VmRecord defined(VmRecord given) {
        VmRecord known = table.find(given.vm());
        VmRecord vm = known == null
                ? given.withDesired(false).withAssignment(null).withMove(null)
                : known.withSettings(given, VmSetting.ALL);
        // New settings neither hold a restart nor release it.
        int unmirrored = known == null ? -1 : known.unmirroredHost();
        return VmNote.strip(vm.withAttributes(given.attributes().merge(Attributes.unmirrored(unmirrored))));
    }

    private String add(VmRecord vm, RecoveryView view) {
        VmRecord known = table.find(vm.vm());
        return known == null || vm.equals(known)
                ? store(vm, view)
                : "The pool has a VM " + known.name() + " with other settings; change that one instead.";
    }

    private String edit(Operation.EditVm command, RecoveryView view) {
        VmRecord known = table.find(command.vm());
        return store(VmNote.strip(known.withSettings(command.values(), command.settings())), view);
    }

    private String store(VmRecord vm, RecoveryView view) {
        VmRecord known = table.find(vm.vm());
        int nameBytes = vm.name().getBytes(StandardCharsets.UTF_8).length;
        if (vm.name().isBlank() || nameBytes > MAX_NAME_BYTES) {
            return "A VM's name has 1 to " + MAX_NAME_BYTES + " bytes; '" + vm.name() + "' has " + nameBytes + ".";
        }
        if (vm.memoryMib() < 1 || vm.startDelayMillis() < 0) {
            return "VM " + vm.name() + " needs at least 1 MiB of memory and a start delay of 0 or more.";
        }
        // A VM whose hosts were all removed has an empty list, which an edit or an import must be able to keep.
        if (vm.allowedHosts() != HostSet.EMPTY
                && (vm.allowedHosts() & HostSet.firstHosts(settings.hostCount()) & ~view.vacant) == 0) {
            return "VM " + vm.name() + " is allowed on no host of the pool; allow at least one.";
        }
        if (known == null && table.size() >= PoolTable.SUPPORTED_VMS) {
            return "The pool has " + table.size() + " VMs, and Liveset supports " + PoolTable.SUPPORTED_VMS
                    + "; remove one, or put this VM into another pool.";
        }
        if (known == null && table.size() >= view.room(settings)) {
            return "The statefile was formatted for " + view.room(settings)
                    + " VMs and all are taken; remove one, or move the pool to a larger statefile.";
        }
        String refusal = attributeCheck.refusal(
                Attribute.Scope.VM,
                known == null ? Attributes.NONE : known.attributes(),
                vm.attributes(),
                known == null,
                view);
        if (refusal == null) {
            table.put(vm);
        }
        return refusal;
    }

    private String remove(VmId vm, RecoveryView view) {
        VmRecord record = table.find(vm);
        if (record.desiredRunning() || record.hold().isOff()) {
            return "VM " + record.name() + " is to run; shut it down first.";
        }
        int keeper = record.attributes().isSet(Attribute.UNMANAGED) ? assignmentFacts.finder(vm, -1, view) : -1;
        boolean nowhere = assignmentFacts.isEnded(vm, record.assignment(), view)
                && assignmentFacts.isEnded(vm, record.move(), view)
                && assignmentFacts.isClear(vm, keeper, view);
        if (!nowhere) {
            return "VM " + record.name() + " may still run on a host; wait until it is stopped everywhere.";
        }
        table.remove(vm);
        return null;
    }

    private String start(VmId vm, int preferredHost, RecoveryView view) {
        VmRecord record = table.find(vm);
        if (preferredHost != -1 && !isHost(preferredHost, view)) {
            return noHost(preferredHost);
        }
        if (record.hold().isOff()) {
            stops.release(record, view);
            record = table.find(vm);
        }
        if (record.hold() == VmRecord.Hold.RESUME && !isDown(record, view)) {
            return null; // The VM starts once its stop has completed.
        }
        if (record.desiredRunning() && !isDown(record, view)) {
            startAgainWhereItIsMissed(record, view);
            Claim claim = assignmentFacts.assignedClaim(record, view);
            return claim != null && claim.problem() == Claim.Problem.PAUSED
                    ? "VM " + record.name() + " is paused or asleep on host "
                            + settings.name(record.assignment().host())
                            + "; resume or wake it in the hypervisor there."
                    : null;
        }
        if (assignmentFacts.isEnded(vm, record.assignment(), view) && record.move() == null) {
            restarts.rememberHost(record);
            table.put(record.withDesired(true).withAssignment(null));
        } else if (record.move() == null
                && !record.gone()
                && HostSet.contains(view.liveset, record.assignment().host())
                && !assignmentFacts.isClaimedElsewhere(record, view)) {
            stops.release(record, view); // The VM starts once its stop has completed.
        } else {
            String held = assignmentFacts.whyHeld(vm, view);
            return held != null
                    ? "VM " + record.name() + " cannot be started yet: " + held + "."
                    : "VM " + record.name()
                            + " is still on its way down, or its last host is not known to have stopped it;"
                            + " try again, or confirm that the host is off.";
        }
        if (preferredHost >= 0) {
            restarts.prefer(vm, preferredHost, view);
        }
        return null;
    }

    /**
     * Starts a VM that is missing on its host, which does not restart it because it may have moved elsewhere. Under the
     * new permit, that host checks again and starts the VM if no other host has it.
     */
    private void startAgainWhereItIsMissed(VmRecord record, RecoveryView view) {
        int claimer = assignmentFacts.claimer(record.vm(), view);
        boolean missed = record.move() == null
                && claimer >= 0
                && assignmentFacts.claim(claimer, record.vm(), view).state() == ClaimState.UNKNOWN
                && assignmentFacts.mayAssign(record.vm(), claimer, view);
        if (missed) {
            table.put(record.withAssignment(table.permit(claimer, view.incarnation[claimer])));
        }
    }

    private boolean isDown(VmRecord record, RecoveryView view) {
        return record.move() == null
                && assignmentFacts.claimer(record.vm(), view) < 0
                && assignmentFacts.isEnded(record.vm(), record.assignment(), view);
    }

    private String shutdown(VmId vm, RecoveryView view) {
        VmRecord record = table.find(vm);
        VmRecord halted = record.withDesired(false);
        int claimer = assignmentFacts.claimer(vm, view);
        if (assignmentFacts.isFound(vm, view) && assignmentFacts.isEnded(vm, record.assignment(), view)) {
            if (!assignmentFacts.isReceiving(claimer, view)) {
                return "VM " + record.name() + " runs without an order of the pool on host " + settings.name(claimer)
                        + ", which cannot be told to stop it: it is without the statefile, or its watchdog is not"
                        + " armed; try again when it is well, or stop the VM there.";
            }
            halted = halted.withAssignment(table.permit(claimer, view.incarnation[claimer]));
        } else {
            int finder = finderBesideAssignedHost(record, view);
            halted = finder < 0 ? halted : halted.withAssignment(table.permit(finder, view.incarnation[finder]));
        }
        table.put(halted);
        restarts.shutDown(vm, view);
        return null;
    }

    /**
     * Returns the member to which another tool has just moved the VM, or -1. The assigned host still claims the VM, so
     * its permit may be replaced: that claim blocks any start until it ends.
     */
    private int finderBesideAssignedHost(VmRecord record, RecoveryView view) {
        Permit given = record.assignment();
        Claim claim = record.move() != null ? null : assignmentFacts.assignedClaim(record, view);
        int finder = claim != null && claim.permit().equals(given)
                ? assignmentFacts.finder(record.vm(), given.host(), view)
                : -1;
        return finder >= 0 && assignmentFacts.isReceiving(finder, view) ? finder : -1;
    }

    private String move(VmId vm, int toHost, RecoveryView view) {
        VmRecord record = table.find(vm);
        if (!isHost(toHost, view)) {
            return noHost(toHost);
        }
        String where = settings.name(toHost);
        Permit assignment = record.assignment();
        if (record.move() != null) {
            return "VM " + record.name() + " is on its way to host "
                    + settings.name(record.move().host()) + " already; wait until it is there.";
        }
        Claim source = assignmentFacts.assignedClaim(record, view);
        if (!record.isToRunNow() || source == null || source.state() != ClaimState.RUNNING) {
            return "VM " + record.name() + " does not run, so it cannot be moved; start it on host " + where
                    + " instead.";
        }
        if (assignment.host() == toHost) {
            return null;
        }
        if (!source.permit().equals(assignment)) {
            return "VM " + record.name() + " was found on host " + settings.name(assignment.host())
                    + " and is being taken over there; try again in a moment.";
        }
        int second = assignmentFacts.finder(vm, assignment.host(), view);
        if (second >= 0) {
            return "VM " + record.name() + " also runs on host " + settings.name(second)
                    + ", by no order of the pool; try again when one of the two is gone.";
        }
        if (!HostSet.contains(record.allowedHosts(), toHost)) {
            return "VM " + record.name() + " is not allowed on host " + where + ".";
        }
        // A live migration may be tried, because the VM keeps running if it fails.
        if (!settings.movesRunningVms() && !HostSet.contains(PlacementRules.fitHosts(record), toHost)) {
            return "Host " + where + " lacks something that VM " + record.name()
                    + " needs to start; its log says what.";
        }
        VmRecord apart = restarts.keptApartFrom(record, toHost, view);
        if (apart != null) {
            return "VM " + record.name() + " is always kept apart from VM " + apart.name() + ", which is "
                    + (apart.assignment() != null && apart.assignment().host() != toHost && apart.move() == null
                            ? "in the same rack as host "
                            : "on host ")
                    + where + "; move that one away first.";
        }
        if (table.intent().isDraining(toHost)) {
            return "Host " + where + " is in maintenance or about to reboot, so it takes no VM; bring it back first.";
        }
        if (!assignmentFacts.isReceiving(toHost, view)) {
            return "Host " + where + " cannot take a VM now: it is not in the liveset, or its watchdog is not armed.";
        }
        if (table.hostAttributes(toHost).isSet(Attribute.CORDONED)) {
            return "Host " + where + " is cordoned, so it takes no VM; uncordon it first.";
        }
        Manifest.Fitness fitness = assignmentFacts.fitness(toHost, view);
        if (fitness.unresponsive() || fitness.degraded()) {
            return "Host " + where + " takes no VM, because "
                    + (fitness.unresponsive() ? "its hypervisor does not respond." : "its health check fails.");
        }
        if (!restarts.takeRoom(record, toHost, view)) {
            return "Host " + where + " has not enough free memory for VM " + record.name() + " (" + record.memoryMib()
                    + " MiB).";
        }
        VmRecord moving = record.hold().isOff() ? record : record.withHold(VmRecord.Hold.NONE);
        table.put(moving.withMove(table.permit(toHost, view.incarnation[toHost])));
        return null;
    }

    private String confirm(int host, RecoveryView view) {
        if (host < 0 || host >= settings.hostCount()) {
            return noHost(host);
        }
        if (HostSet.contains(view.liveset, host)) {
            return "Host " + settings.name(host) + " is in the liveset, so it is not off.";
        }
        if (HostSet.contains(view.writing, host)) {
            return "Host " + settings.name(host)
                    + " has just written to the statefile, so it is not off, and its VMs may run. Power it"
                    + " off, wait until it is silent, and confirm again.";
        }
        table.confirmDead(new ConfirmedDead(host, view.incarnation[host]));
        return null;
    }

    private boolean isHost(int host, RecoveryView view) {
        return host >= 0 && host < settings.hostCount() && !HostSet.contains(view.vacant, host);
    }

    private String noHost(int host) {
        if (host >= 0 && host < settings.hostCount()) {
            return "Host " + host + " was removed from the pool; name another one.";
        }
        return "The pool has no host " + host + "; its hosts are 0 to " + (settings.hostCount() - 1) + ".";
    }
}
