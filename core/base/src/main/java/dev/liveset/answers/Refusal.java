package dev.liveset.answers;

import dev.liveset.Reason;
import dev.liveset.words.Advice;

/** The refusals that have a {@link Reason}. */
public enum Refusal {
    /** A host of 0.8.0 recognizes this refusal by its sentence. */
    POOL_BUSY(
            Reason.BUSY,
            "The pool cannot accept commands while it is handling a failure or the statefile is "
                    + "unavailable. Try again in a moment."),
    ANOTHER_CHANGE(Reason.BUSY, "Another change of the pool is under way; try again."),
    TOO_MANY_COMMANDS(Reason.BUSY, "Too many commands are under way; wait for their answers first."),
    TOO_MANY_CHANGES(Reason.BUSY, "Too many changes of the pool are waiting. Try again when they are done."),
    BEHIND_OTHERS(
            Reason.BUSY,
            "Earlier commands of this host are still under way, so this one was not carried out; try " + "again."),
    MASTER_NOT_READY(
            Reason.BUSY,
            "The master may not act yet: not all hosts of the liveset follow it, or the statefile cannot "
                    + "be read completely."),
    CANNOT_REBALANCE(Reason.BUSY, "The pool cannot be rebalanced now. %s"),
    NO_STATEFILE(
            Reason.BUSY,
            "The pool cannot be changed while its statefile is unavailable. If the statefile is "
                    + "permanently lost, replace it first."),
    WRITE_MAY_LAND(
            Reason.BUSY,
            "%s cannot stop its watchdog while VMs run there, because a failed write to the statefile may still "
                    + "land. Wait until ten minutes after the last storage error, or move the VMs away."),
    DISARM_OVERDUE(
            Reason.BUSY,
            "The watchdog could not be disarmed in time, so the host stays in the pool. Check its access to the "
                    + "statefile, and try again."),
    STILL_STOPPING(
            Reason.BUSY,
            "VM %s is still on its way down, or its last host is not known to have stopped it; try again,"
                    + " or confirm that the host is off."),
    BEING_TAKEN_OVER(Reason.BUSY, "VM %s was found on host %s and is being taken over there; try again in a moment."),
    NO_VM(Reason.NO_SUCH_VM, "The pool knows no VM %s; define it first."),
    NO_HOST(Reason.NO_SUCH_HOST, "The pool has no host %s."),
    NO_HOST_INDEX(Reason.NO_SUCH_HOST, "The pool has no host %s; its hosts are 0 to %s."),
    NO_HOST_NAMED(Reason.NO_SUCH_HOST, "There is no host '%s'; this pool has %s."),
    HOST_REMOVED(Reason.NO_SUCH_HOST, "Host %s was removed from the pool; name another one."),
    NOT_JOINED(Reason.WRONG_STATE, "This host has not joined its pool yet. %s"),
    NOT_IN_POOL(Reason.WRONG_STATE, "This host is not in the pool; use one that is."),
    AGENT_ENDED(Reason.WRONG_STATE, "The host does not run."),
    VMS_RUN(Reason.WRONG_STATE, "VMs may be running on this host, so it stays in the pool. Stop or move them first."),
    HOST_EXISTS(
            Reason.WRONG_STATE,
            "The pool already has a host with the %s. Eject that host first, or give the new one its own "
                    + "id and name."),
    HOST_ONLINE(Reason.WRONG_STATE, "%s is online. To replace it, power it off or put it into maintenance."),
    TOO_FEW_HOSTS(Reason.WRONG_STATE, "A pool of %s hosts can tolerate 0 to %s host failures; %s was asked for."),
    VM_EXISTS(Reason.WRONG_STATE, "The pool has a VM %s with other settings; change that one instead."),
    NAME_TAKEN(Reason.WRONG_STATE, "Another VM is already named '%s'. Choose a different name."),
    NOT_SHUT_DOWN(Reason.WRONG_STATE, "VM %s is to run; shut it down first."),
    MAY_STILL_RUN(Reason.WRONG_STATE, "VM %s may still run on a host; wait until it is stopped everywhere."),
    START_HELD(Reason.WRONG_STATE, "VM %s cannot be started yet: %s."),
    PAUSED(Reason.WRONG_STATE, "VM %s is paused or asleep on host %s; resume or wake it in the hypervisor there."),
    CANNOT_SHUT_DOWN(
            Reason.WRONG_STATE,
            "VM %s is paused or asleep, so its guest cannot shut down. Resume or wake it, or " + Advice.FORCE.words()
                    + "."),
    CANNOT_STOP(
            Reason.WRONG_STATE,
            "VM %s runs without an order of the pool on host %s, which cannot be told to stop it: it is "
                    + "without the statefile, or its watchdog is not armed; try again when it is well, or stop the "
                    + "VM there."),
    ALREADY_MOVING(Reason.WRONG_STATE, "VM %s is on its way to host %s already; wait until it is there."),
    NOTHING_TO_MOVE(Reason.WRONG_STATE, "VM %s does not run, so it cannot be moved; start it on host %s instead."),
    SOURCE_AWAY(
            Reason.WRONG_STATE,
            "VM %s cannot be moved: it may still be running on host %s, which is not in the liveset."),
    SOURCE_UNSURE(Reason.WRONG_STATE, "VM %s cannot be moved now: its state on host %s is unknown."),
    NOTHING_TO_RESTART(
            Reason.WRONG_STATE, "VM %s is not running under the pool's control, so it cannot be restarted. %s"),
    RUNS_TWICE(
            Reason.WRONG_STATE,
            "VM %s also runs on host %s, by no order of the pool; try again when one of the two is gone."),
    NOT_ALLOWED(Reason.WRONG_STATE, "VM %s is not allowed on host %s."),
    HOST_UNFIT(Reason.WRONG_STATE, "Host %s lacks something that VM %s needs to start; its log says what."),
    KEPT_APART(Reason.WRONG_STATE, "VM %s is always kept apart from VM %s, which is %s; move that one away first."),
    HOST_DRAINING(
            Reason.WRONG_STATE,
            "Host %s is in maintenance or about to reboot, so it takes no VM; bring it back first."),
    HOST_NOT_RECEIVING(
            Reason.WRONG_STATE,
            "Host %s cannot take a VM now: it is not in the liveset, or its watchdog is not armed."),
    HOST_CORDONED(Reason.WRONG_STATE, "Host %s is cordoned, so it takes no VM; uncordon it first."),
    HOST_UNWELL(Reason.WRONG_STATE, "Host %s takes no VM, because %s."),
    CUT_OFF(Reason.WRONG_STATE, "VM %s would lose its network, because %s. Repair that, or choose another host."),
    NO_WATCHDOG(
            Reason.WRONG_STATE, "%s, because a host without an armed watchdog takes no VM. Arm the watchdog of %s."),
    HOST_LIVE(Reason.WRONG_STATE, "Host %s is in the liveset, so it is not off."),
    HOST_WRITING(
            Reason.WRONG_STATE,
            "Host %s has just written to the statefile, so it is not off, and its VMs may run. Power it "
                    + "off, wait until it is silent, and confirm again."),
    HOST_RESTARTED(Reason.WRONG_STATE, "The host has started since that was said, so it is not off; look again."),
    HOST_IN_POOL(Reason.WRONG_STATE, "Host %s is in the pool; take it out first."),
    HOST_NOT_FENCED(
            Reason.WRONG_STATE,
            "Host %s, so VMs may still run there. Make sure that the host is off, confirm that, and then "
                    + "remove it."),
    POOL_ON_AGAIN(Reason.WRONG_STATE, "Another command has turned the pool on again in the meantime."),
    HOST_FULL(Reason.NO_ROOM, "Host %s has not enough free memory for VM %s (%s MiB)."),
    POOL_FULL(
            Reason.NO_ROOM,
            "The pool has %s VMs, and Liveset supports %s; remove one, or put this VM into another pool."),
    TABLE_FULL(
            Reason.NO_ROOM,
            "The statefile was formatted for %s VMs and all are taken; remove one, or move the pool to a "
                    + "larger statefile."),
    STATEFILE_FULL(
            Reason.NO_ROOM,
            "The statefile has no room for more VMs and settings; remove some, or move the pool to a "
                    + "larger statefile."),
    NO_PLACE(Reason.NO_ROOM, "VM %s was not started: %s. %s, or turn admission-control off to let it wait."),
    WAITS_FOR_PLACE(Reason.NO_ROOM, "%s It will start as soon as a host can take it, unless you stop it."),
    NO_PLACE_AFTER_STOP(Reason.NO_ROOM, "VM %s was not restarted, because no host could start it again. %s"),
    NO_ROOM_TO_RETURN(Reason.NO_ROOM, "%s is online, but other VMs take the room of these, which are not back: %s."),
    CANNOT_EVACUATE(Reason.NO_ROOM, "No other host can take %s."),
    /** Begins with XenServer's name for the refusal, which scripts look for. */
    BREAKS_TARGET(Reason.BREAKS_FAILOVER_PLAN, "HA_OPERATION_WOULD_BREAK_FAILOVER_PLAN: %s"),
    BELOW_TARGET(
            Reason.BREAKS_FAILOVER_PLAN,
            "VM %s was not restarted: the pool is below its failure target, so admission control could "
                    + "refuse to start it again. Lower the target first."),

    /** The statefile has only the words of this refusal, so they must not change. */
    OUTDATED_DATA(Reason.OUTDATED_DATA, "%s. Repair that" + Advice.START_ANYWAY.words()),

    NO_ANSWER(
            Reason.UNREACHABLE,
            "The host does not answer (%s). Check that Liveset runs there with this state directory, and that this"
                    + " user may use its socket."),
    OTHER_POOL(Reason.UNREACHABLE, "No host of the pool '%s' answers, and one belongs to %s"),
    MIXED_POOLS(
            Reason.UNREACHABLE,
            "The client's hosts belong to different pools, '%s' and '%s', so it gives no command. Create it with the "
                    + "name of your pool, or with only that pool's hosts."),
    ANSWER_LOST(Reason.UNREACHABLE, "The host has not answered (%s). Check the pool before you repeat the command."),
    REPORTS_ENDED(Reason.UNREACHABLE, "The command remains in effect, but the host has stopped reporting on it.");

    /** Ends the answer to an order that the pool keeps trying. */
    public static final String IN_EFFECT = " The command remains in effect.";

    private static final String BLANK = "%s";

    private final Reason reason;
    private final String template;

    Refusal(Reason reason, String template) {
        this.reason = reason;
        this.template = template;
    }

    /** Returns this refusal with the blanks of its sentence filled in. */
    public Why of(Object... values) {
        String[] parts = template.split(BLANK, -1);
        if (values.length != parts.length - 1) {
            throw new IllegalArgumentException(this + " takes " + (parts.length - 1) + " values");
        }
        StringBuilder sentence = new StringBuilder(parts[0]);
        for (int at = 0; at < values.length; at++) {
            sentence.append(values[at]).append(parts[at + 1]);
        }
        return new Why(reason, sentence.toString(), this);
    }

    /** Searches for this refusal in a text that was stored without a code. */
    public boolean isIn(String text) {
        int at = 0;
        for (String part : template.split(BLANK, -1)) {
            at = text.indexOf(part, at);
            if (at < 0) {
                return false;
            }
            at += part.length();
        }
        return true;
    }
}
