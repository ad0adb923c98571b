package dev.liveset.recovery.moves;

import dev.liveset.HostSet;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.Rebalancing.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The hosts from which automatic rebalancing has taken each VM, so that it sends none back. A VM's note also holds a
 * fingerprint of the pool before and after its last move. If the pool matches no note, then something else has changed
 * it, and a return may be right. Every master can tell that from the table alone.
 */
public final class Departures {
    private static final Pattern NOTE = Pattern.compile("([0-9a-f]{1,16}):([0-9a-f]{1,8}):([0-9a-f]{1,8})");

    private final PlannerPool pool;
    private final List<VmPreference> preferences;
    private final int target;
    private final long[] left;
    private final boolean areOutdated;

    /** @param notes one for each VM of the pool; empty if the VM has none */
    public Departures(PlannerPool pool, List<VmPreference> preferences, int target, List<String> notes) {
        this.pool = pool;
        this.preferences = preferences;
        this.target = target;
        left = new long[pool.vmCount()];
        String now = fingerprint(pool);
        boolean isKnown = false;
        Matcher note = NOTE.matcher("");
        for (int vm = 0; vm < left.length; vm++) {
            if (note.reset(notes.get(vm)).matches()) {
                left[vm] = Long.parseUnsignedLong(note.group(1), 16);
                isKnown |= now.equals(note.group(2)) || now.equals(note.group(3));
            }
        }
        areOutdated = !isKnown;
    }

    /** Whether the notes are about another pool. They must then be dropped before a new one is added. */
    public boolean areOutdated() {
        return areOutdated;
    }

    /** Returns the hosts to which the VM must not return. */
    public long hostsLeftBy(int vm) {
        return areOutdated ? HostSet.EMPTY : left[vm];
    }

    /** Returns the note of the VM that begins this move. It is valid whether or not the move succeeds. */
    public String note(Move move) {
        PlannerPool after = pool.toBuilder()
                .set(move.vm(), pool.vm(move.vm()).on(move.to()))
                .build();
        return Long.toHexString(HostSet.with(hostsLeftBy(move.vm()), move.from())) + ":" + fingerprint(pool) + ":"
                + fingerprint(after);
    }

    /** Uses only hash codes that are the same in every JVM, and no names, which a recording replaces. */
    private String fingerprint(PlannerPool of) {
        List<Integer> parts = new ArrayList<>(List.of(target));
        for (int index = 0; index < of.hostCount(); index++) {
            PlannerHost host = of.host(index);
            parts.add(Objects.hash(host.alive() && host.enabled(), host.memoryMib())
                    + host.resources().hashCode());
        }
        of.groups().forEach(group -> parts.add(Objects.hash(group.hard(), group.racks())));
        for (int index = 0; index < of.vmCount(); index++) {
            PlannerVm vm = of.vm(index);
            VmPreference preference = preferences.get(index);
            parts.add(Objects.hash(
                            vm.host(),
                            vm.memoryMib(),
                            vm.protection().ordinal(),
                            vm.allowedHosts(),
                            vm.group(),
                            preference.hosts(),
                            preference.together())
                    + vm.resources().hashCode());
        }
        long mixed = 0;
        for (int part : parts) {
            // A list's own hash code would let a change of one VM cancel that of the next.
            mixed = Long.rotateLeft((mixed + part) * 0x9E3779B97F4A7C15L, 29);
        }
        return Integer.toHexString(Long.hashCode(mixed));
    }
}
