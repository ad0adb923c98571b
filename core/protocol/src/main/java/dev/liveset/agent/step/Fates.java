package dev.liveset.agent.step;

import dev.liveset.agent.fate.BootLedger;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.BootRecord.End;
import java.util.List;

/**
 * An immutable snapshot of what one host knows about every host's incarnations. It answers the question of
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>, <i>Host fate</i>. Hosts are named by {@link BootRecord#key}.
 *
 * @param records the ended incarnations, newest first
 * @param hosts the hosts in all slots, including vacant ones; empty unless this host is a member
 * @param isMaster whether this host must call the application's scheduler
 */
public record Fates(List<BootRecord> records, List<Host> hosts, boolean isMaster) {
    /** What an agent knows before its first step. */
    public static final Fates NONE = new Fates(List.of(), List.of(), false);

    /** The answer about one incarnation, with its evidence. */
    public enum Reason {
        MEMBER,
        /** The agent was restarted without a reboot, and its successor is a member. */
        SAME_BOOT,
        WATCHDOG,
        REBOOTED,
        POWERED_OFF,
        CONFIRMED,
        LEFT,
        UNARMED,
        /** The host is a member again, but the incarnation may have run on another machine. */
        UNARMED_MACHINE,
        /** An older release or a restore has removed the host from the pool before its fate was settled. */
        UNARMED_AND_REMOVED,
        /** The host runs software that may stop its watchdog without saying so first. */
        OLDER_RELEASE,
        NOT_RESPONDING,
        AWAITING_PROOF,
        JOINING,
        LEAVING,
        NO_RECORD,
        /** The host has had later incarnations, so no record of this one will appear unless an operator makes it. */
        RECORD_LOST,
        NOT_IN_POOL,
        /** The asked host is not a member, or cannot be sure that it still is. */
        NOT_CURRENT
    }

    /**
     * The newest incarnation in which a configured host was a member.
     *
     * @param first see {@link BootRecord#first}
     * @param state what the asked host observes, or null if the host is out and only the records matter
     * @param isOlderRelease whether the host records too little to be proven fenced
     */
    public record Host(long key, long first, long incarnation, Reason state, boolean isOlderRelease) {}

    /**
     * An answer.
     *
     * @param incarnation the incarnation that it is about, or 0 if none is known
     */
    public record Finding(long incarnation, Reason reason) {}

    /** Returns a copy with only the records, which stay true after this host has stopped being a member. */
    public Fates outdated() {
        return new Fates(records, List.of(), false);
    }

    /** Returns the fate of the host's newest incarnation. It is fenced only if no later one can have joined. */
    public Finding of(long key) {
        Host host = host(key);
        long newest = Math.max(host == null ? 0 : host.incarnation, BootLedger.newest(records, key));
        if (host == null) {
            // A host that was removed from the pool may be in use elsewhere by now.
            return new Finding(newest, hosts.isEmpty() ? Reason.NOT_CURRENT : Reason.NOT_IN_POOL);
        }
        if (host.state == Reason.MEMBER) {
            return of(key, host.incarnation);
        }
        BootRecord last = BootLedger.find(records, key, newest);
        // A host that has left did not fail, even if it has rebooted. It may be in use outside the pool.
        Finding recorded = last != null && last.end().hasLeft() ? new Finding(newest, Reason.LEFT) : of(key, newest);
        return host.state == null || recorded.reason == Reason.LEFT && host.state != Reason.NOT_IN_POOL
                ? recorded
                : new Finding(newest, host.state);
    }

    /** Returns the fate of one incarnation. */
    public Finding of(long key, long incarnation) {
        return new Finding(incarnation, reason(key, incarnation));
    }

    private Reason reason(long key, long incarnation) {
        BootRecord own = BootLedger.find(records, key, incarnation);
        BootRecord proof = own != null && own.end().isFinal() ? own : BootLedger.proof(records, key, incarnation);
        BootRecord record = proof == null ? own : proof;
        Host host = host(key);
        if (record == null) {
            return unrecorded(host, key, incarnation);
        }
        return switch (record.end()) {
            case WATCHDOG -> Reason.WATCHDOG;
            case REBOOTED, LEFT_AND_REBOOTED -> Reason.REBOOTED;
            case POWERED_OFF -> Reason.POWERED_OFF;
            case CONFIRMED -> Reason.CONFIRMED;
            case LEFT -> Reason.LEFT;
            case ARMED -> Reason.AWAITING_PROOF;
            case UNARMED -> unarmed(host, key, incarnation);
        };
    }

    private Reason unarmed(Host host, long key, long incarnation) {
        if (host == null || host.state == Reason.NOT_IN_POOL) {
            Reason removed = hasLeftSince(key, incarnation) ? Reason.LEFT : Reason.UNARMED_AND_REMOVED;
            return hosts.isEmpty() ? Reason.NOT_CURRENT : removed;
        }
        if (host.state == null) {
            return host.isOlderRelease ? Reason.OLDER_RELEASE : Reason.UNARMED;
        }
        if (host.state != Reason.MEMBER || incarnation >= host.incarnation) {
            return host.state;
        }
        return incarnation >= host.first ? Reason.SAME_BOOT : Reason.UNARMED_MACHINE;
    }

    private Reason unrecorded(Host host, long key, long incarnation) {
        for (BootRecord record : records) {
            if (record.host() == key && record.end().isFinal() && record.covers(incarnation)) {
                return Reason.REBOOTED;
            }
        }
        for (BootRecord record : records) {
            if (record.host() == key && record.end() == End.UNARMED && record.covers(incarnation)) {
                return unarmed(host, key, incarnation);
            }
        }
        if (host == null) {
            return hosts.isEmpty() ? Reason.NOT_CURRENT : Reason.NOT_IN_POOL;
        }
        if (incarnation > 0 && incarnation < host.incarnation) {
            return Reason.RECORD_LOST;
        }
        return incarnation == host.incarnation && incarnation != 0 && host.state != null
                ? host.state
                : Reason.NO_RECORD;
    }

    private Host host(long key) {
        return hosts.stream().filter(host -> host.key == key).findFirst().orElse(null);
    }

    /** Whether a later incarnation on the same machine has left cleanly. */
    private boolean hasLeftSince(long key, long incarnation) {
        return records.stream()
                .anyMatch(record -> record.host() == key && record.end().hasLeft() && record.covers(incarnation));
    }

    /** Returns whether each known incarnation of the host has left cleanly or is fenced. */
    public boolean isSettled(long key) {
        Host host = host(key);
        return host != null
                && (host.incarnation == 0 || isSettled(key, host.incarnation))
                && records.stream().allMatch(record -> record.host() != key || isSettled(key, record.last()));
    }

    private boolean isSettled(long key, long incarnation) {
        return BootLedger.proof(records, key, incarnation) != null || hasLeftSince(key, incarnation);
    }

    /** Returns whether the host's end is still being examined, or is a loss that no scheduler has handled yet. */
    boolean mayOweCall(long key) {
        return of(key).reason == Reason.AWAITING_PROOF
                || records.stream()
                        .anyMatch(record -> record.host() == key && record.end().isFinal() && !record.handled());
    }

    /** Returns the fenced incarnations for which this host must call the scheduler, newest first. */
    public List<BootRecord> unhandled() {
        return records.stream()
                .filter(record -> isMaster && record.end().isFinal() && !record.handled())
                .toList();
    }
}
