package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a host has found when it first inspected a new VM, and the notes and commands that go with that (RECOVERY.md,
 * "Admission control").
 *
 * @param tag a short form of the VM's id, so that one command holds the findings on many VMs
 * @param largerMib the VM's size if that is more than its record says, and otherwise 0
 */
public record Inspection(String tag, boolean hasObstacle, long largerMib) {
    /** The key of the master's note on the hosts that have yet to inspect a new VM. */
    public static final String AWAITED_KEY = "uninspected";

    /** The key of the master's note that a {@code protect} has added the VM, and has yet to be judged. */
    public static final String OFFERED_KEY = "offered";

    /** The key of a host's report, which is never stored. */
    public static final String REPORT_KEY = "inspected";

    /** The longest time for which the master waits for the hosts. */
    public static final long PATIENCE_NANOS = 5_000_000_000L;

    private static final Pattern ENTRY = Pattern.compile("([0-9a-z]{1,10})(!?)(?::([0-9]{1,12}))?");
    private static final long MIX = 0x9E3779B97F4A7C15L;

    public static String tag(VmId vm) {
        long mixed = Long.rotateLeft(vm.high() * MIX, Integer.SIZE) ^ vm.low();
        return Long.toString(mixed * MIX >>> Short.SIZE, Character.MAX_RADIX);
    }

    /** Marks the record of a command that adds a VM. A master of 0.8.0 ignores that, like any hold in a command. */
    public static VmRecord askedFor(VmRecord vm) {
        return vm.withDesired(false).withHold(VmRecord.Hold.OFF);
    }

    public static boolean isAskedFor(VmRecord ofCommand) {
        return ofCommand.hold() == VmRecord.Hold.OFF && !ofCommand.desiredRunning();
    }

    public static boolean isOffered(VmRecord stored) {
        return !stored.attributes().get(OFFERED_KEY).isEmpty() && hasNeverRun(stored);
    }

    /** An offer's note is void otherwise. A master of 0.8.0 leaves it on a VM that it starts. */
    public static boolean hasNeverRun(VmRecord vm) {
        return !vm.desiredRunning() && vm.assignment() == null;
    }

    public static long awaitedHosts(VmRecord stored) {
        return hosts(stored.attributes().get(AWAITED_KEY));
    }

    public static long hosts(String note) {
        return !note.isEmpty() && note.matches("[0-9a-f]{1,16}") ? Long.parseUnsignedLong(note, 16) : HostSet.EMPTY;
    }

    public static String note(long hosts) {
        return hosts == HostSet.EMPTY ? "" : Long.toHexString(hosts);
    }

    /** Skips what it cannot read. */
    public static List<Inspection> parse(String report) {
        List<Inspection> found = new ArrayList<>();
        for (String text : report.split(",", -1)) {
            Matcher entry = ENTRY.matcher(text);
            if (entry.matches()) {
                long mib = entry.group(3) == null ? 0 : Long.parseLong(entry.group(3));
                found.add(new Inspection(entry.group(1), !entry.group(2).isEmpty(), mib));
            }
        }
        return found;
    }

    public String format() {
        return tag + (hasObstacle ? "!" : "") + (largerMib > 0 ? ":" + largerMib : "");
    }
}
