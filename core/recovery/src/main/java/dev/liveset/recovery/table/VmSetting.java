package dev.liveset.recovery.table;

import dev.liveset.recovery.Attributes;
import java.util.Set;

/**
 * A VM setting that can be changed on its own with {@link PoolCommand#edit}. When a host forwards such a command to the
 * master, it sends the settings as a bit mask in which each setting's ordinal is its bit number.
 */
public enum VmSetting {
    NAME,
    MEMORY,
    PROTECTION,
    ORDER,
    START_DELAY,
    ALLOWED_HOSTS,
    GROUP,
    HARD_GROUP,
    HALTED_STAYS_DOWN,
    /** The {@link Attributes} that the command names. All other attributes keep their values. */
    ATTRIBUTES;

    /** The set of all VM settings. */
    public static final Set<VmSetting> ALL = Set.of(values());
}
