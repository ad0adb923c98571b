package dev.liveset.recovery.moves;

import dev.liveset.HostSet;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import java.util.regex.Pattern;

/**
 * Writes and reads the master's notes on moves (FORMATS.md, "Attributes"). A stored record has them among its
 * attributes. The master keeps them apart from its records, so each reader also takes the text of a note.
 *
 * <p>An older master keeps notes that it does not know, even when they are outdated. A note on a move therefore names
 * the permit that it belongs to.
 */
public final class Moves {
    /** The key of the note on a return that was given up. */
    public static final String GIVEN_UP = "given-up";

    /** The key of the note on the host that a command has named for a start that waits. */
    public static final String NAMED_HOST = "named-host";

    private static final Pattern HOST = Pattern.compile("[1-5]?[0-9]|6[0-3]");

    private Moves() {}

    /** Returns the text of a note that names a host for as long as the permit is in the record. */
    public static String note(int host, Permit permit) {
        return host + idOf(permit);
    }

    /** Returns the destination of a command's move that waits for its turn, or -1. */
    public static int queuedDestination(VmRecord vm) {
        return queuedDestination(vm, vm.attributes().get(Attributes.TO));
    }

    public static int queuedDestination(VmRecord vm, String note) {
        return vm.assignment() == null ? -1 : hostFor(vm.assignment(), note);
    }

    /** Returns the source of a move that is past {@link MoveStage#ORDERED}, or -1 if no master has noted it. */
    public static int source(VmRecord vm) {
        return source(vm, vm.attributes().get(Attributes.FROM));
    }

    public static int source(VmRecord vm, String note) {
        return vm.move() == null ? hostBeforePermit(note) : hostFor(vm.move(), note);
    }

    /** Returns the host that the VM had to leave for a maintenance or a reboot, or -1. */
    public static int home(VmRecord vm) {
        return home(vm.attributes().get(Attributes.HOME));
    }

    public static int home(String note) {
        return host(note);
    }

    /** Returns the host in a {@link #NAMED_HOST} note, or -1. */
    public static int namedHost(String note) {
        return host(note);
    }

    /** Whether the VM's rules no longer let it stay on that host. */
    public static boolean belongsElsewhere(VmRecord vm, int home) {
        Attributes settings = vm.attributes();
        return !HostSet.contains(vm.eligibleHosts(), home)
                || settings.isSet(Attribute.FAILBACK)
                        && settings.isSet(Attribute.PREFER)
                        && !HostSet.contains(settings.hosts(Attribute.PREFER), home);
    }

    /** Whether the VM has room at its {@link #home}, but its return would break a target. */
    public static boolean isKeptAway(VmRecord vm) {
        return !vm.attributes().get(Attributes.KEPT_AWAY).isEmpty();
    }

    /** Whether the pool has stopped trying to migrate the VM from its present host to its {@link #home}. */
    public static boolean isReturnGivenUp(VmRecord vm) {
        return isReturnGivenUp(vm, home(vm), vm.attributes().get(GIVEN_UP));
    }

    public static boolean isReturnGivenUp(VmRecord vm, int home, String note) {
        return home >= 0 && vm.assignment() != null && hostFor(vm.assignment(), note) == home;
    }

    /**
     * Whether the master has given the VM back to the host of this claim, which is still in the migration. That host takes
     * the new permit when its call has ended.
     */
    public static boolean isCalledOff(VmRecord vm, Claim claim) {
        Permit held = claim.permit();
        return held.epoch() > 0 && vm.isAssignedTo(held.host()) && !held.equals(vm.assignment());
    }

    private static int hostFor(Permit permit, String note) {
        return !note.isEmpty() && note.endsWith(idOf(permit)) ? hostBeforePermit(note) : -1;
    }

    static int hostBeforePermit(String note) {
        int end = note.indexOf(':');
        return end < 0 ? -1 : host(note.substring(0, end));
    }

    private static int host(String text) {
        return !text.isEmpty() && HOST.matcher(text).matches() ? Integer.parseInt(text) : -1;
    }

    private static String idOf(Permit permit) {
        return ":" + permit.epoch() + ":" + permit.sequence();
    }
}
