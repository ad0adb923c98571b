package dev.liveset.member;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a maintenance may do that the pool would otherwise refuse, as in {@code MaintenanceOptions.NONE.withAnyway(true)}.
 * Immutable.
 */
@NullMarked
public final class MaintenanceOptions {
    /** Allows nothing of the kind. */
    public static final MaintenanceOptions NONE = new MaintenanceOptions(false, false);

    private final boolean anyway;
    private final boolean force;

    private MaintenanceOptions(boolean anyway, boolean force) {
        this.anyway = anyway;
        this.force = force;
    }

    /** Returns a copy in which a target that the pool would miss meanwhile only causes a warning, or does not. */
    public MaintenanceOptions withAnyway(boolean enabled) {
        return new MaintenanceOptions(enabled, force);
    }

    /** Returns a copy in which <b>a guest that must stop loses its power</b> if it is paused or does not shut down in time. */
    public MaintenanceOptions withForce(boolean enabled) {
        return new MaintenanceOptions(anyway, enabled);
    }

    /** Returns whether the maintenance goes ahead although the pool misses a target meanwhile. */
    public boolean anyway() {
        return anyway;
    }

    /** Returns whether a guest that must stop may lose its power. */
    public boolean force() {
        return force;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MaintenanceOptions options && anyway == options.anyway && force == options.force;
    }

    @Override
    public int hashCode() {
        return 2 * Boolean.hashCode(anyway) + Boolean.hashCode(force);
    }

    @Override
    public String toString() {
        return "MaintenanceOptions[anyway=" + anyway + ", force=" + force + "]";
    }
}
