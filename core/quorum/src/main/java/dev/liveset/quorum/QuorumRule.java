package dev.liveset.quorum;

import dev.liveset.Internal;

/**
 * Names of the membership protocol's safety rules. They remain only as arguments of {@link QuorumRules#without}.
 * {@code PlantedBug} shows what happens when each is broken.
 *
 * @hidden
 */
@Internal
public enum QuorumRule {
    WAIT_BEFORE_REMOVAL,
    SILENCE,
    SILENCE_FROM_LAST_SIGN,
    SECTION_SHOWS_LIFE,
    ROUNDS_LIMITED,
    FEED_CAPPED,
    FED_BY_COMPLETED_WRITES,
    WRITES_ARE_READ_BACK,
    LATER_PHASE_PASSES,
    THIRD_JOIN_RULE_GUARDED,
    THIRD_JOIN_RULE_ON_DISK,
    JOIN_BLOCKED,
    NO_ACK_IN_ROUND,
    TIE_BY_INDEX,
    WINNER_IS_IN_RESULT,
    LATE_WRITE_IS_OLD,
    GRANT_GIVEN_ONCE,
    RULE2_FED_BY_PEERS,
    VMS_FORBID_LEAVING,
    MAJORITY_IS_ASKED,
    POWER_OFF_NEEDS_SILENCE,
    OVERWRITTEN_NEVER_ALIKE
}
