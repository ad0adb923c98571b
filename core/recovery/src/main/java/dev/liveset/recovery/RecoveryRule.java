package dev.liveset.recovery;

import dev.liveset.Internal;

/**
 * Names of the safety rules in <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>. They remain only as arguments of
 * {@link RecoveryRules#without}.
 *
 * @hidden
 */
@Internal
public enum RecoveryRule {
    /** A VM starts only after its claim is durable (E3). */
    CLAIM_BEFORE_START,
    /** A manifest that is older than one already read comes from a delayed write and is ignored. */
    LATE_WRITE_IS_UNKNOWN,
    /** A manifest that is older than the one announced in its host's section comes from a stale read and is ignored. */
    STALE_READ_IS_UNKNOWN,
    /**
     * A member's manifest counts for an assignment only if it is from the member's current incarnation (E4, case a).
     */
    CURRENT_INCARNATION,
    /**
     * The manifest of a host outside the liveset counts only if the read started after the host left (E4, cases b and
     * c).
     */
    READ_AFTER_LEAVING,
    /** Once a host has promised to follow an epoch, it rejects permits from all other epochs (E2). */
    PROMISE_IS_KEPT,
    /** The master assigns no VM until all members have promised to follow its epoch (E2). */
    ALL_PROMISED,
    /** A host keeps its claim on a VM whose start has timed out (E5). */
    TIMED_OUT_IS_UNKNOWN,
    /** A region without a valid copy is treated as unknown, never as empty. */
    UNREADABLE_IS_UNKNOWN,
    /** The VMs of a host that was last seen without an armed watchdog are not restarted elsewhere (E7). */
    UNARMED_IS_NOT_FENCED,
    /** A host rejects a permit that was issued to a different incarnation. */
    PERMIT_INCARNATION,
    /** A VM is assigned again only after its previous permit has been answered. */
    ANSWER_IS_AWAITED,
    /** A VM that has disappeared is restarted on its host only if no other host claims it. */
    MISSING_IS_LOOKED_FOR,
    /** A host stops its copy of a VM if another host is the rightful owner and runs it too. */
    SECOND_COPY_IS_STOPPED,
    /** In a move, the destination starts the VM only after the source has released it. */
    SOURCE_LETS_GO_FIRST,
    /** A host durably records that it is not armed before it disarms its watchdog (E7). */
    DISARM_IS_DURABLE,
    /** A starting agent takes over the claims that were made since the machine last booted (E8). */
    CLAIMS_ARE_TAKEN_OVER
}
