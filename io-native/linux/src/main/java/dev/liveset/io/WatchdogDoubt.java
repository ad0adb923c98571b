package dev.liveset.io;

import org.jspecify.annotations.NullMarked;

/**
 * A problem that may keep a watchdog device from resetting the machine in time. Some problems are only warnings. Others
 * prevent arming unless they are passed to {@link HardwareWatchdogConfig#accepting}. The rest always prevent arming.
 * The names are stable, because operators use them in their configuration.
 */
@NullMarked
public enum WatchdogDoubt {
    /** The device does not exist. */
    MISSING(Kind.FATAL),
    /** Another program has the device open, or closed it and left the timer running. */
    BUSY(Kind.FATAL),
    /** The device is not a watchdog, cannot be opened, or does not respond. */
    UNUSABLE(Kind.FATAL),
    /**
     * The driver stops the timer when the device is closed, so the machine would not be reset if the host process died.
     */
    STOPS_ON_CLOSE(Kind.FATAL),
    /** The device only raises an alarm and does not reset the machine. */
    ALARM_ONLY(Kind.FATAL),
    /**
     * The device has a pretimeout alarm (an early warning before the reset) that cannot be turned off. The alarm could
     * halt the machine and the timer before the reset.
     */
    PRETIMEOUT_STAYS(Kind.FATAL),
    /**
     * The driver set a different timeout from the one requested. The pool's timings were checked only for the requested
     * timeout.
     */
    ROUNDED(Kind.BLOCKING),
    /** No {@link FireDrill} has shown that the device resets this machine. */
    UNDRILLED(Kind.BLOCKING),
    /** The device did not reset the machine in its {@link FireDrill}. */
    DRILL_FAILED(Kind.BLOCKING),
    /** In its {@link FireDrill}, the device fired more than a second after its timeout. */
    DRILL_LATE(Kind.BLOCKING),
    /** The recorded {@link FireDrill} used a different device or driver. */
    OTHER_DRILL(Kind.BLOCKING),
    /** The watchdog is softdog in Xen's dom0. If dom0 hangs, it never fires, while the guests keep running. */
    XEN_SOFTDOG(Kind.BLOCKING),
    /** The watchdog is a kernel timer (softdog), so it cannot reset the machine if the kernel hangs. */
    SOFTWARE(Kind.WARNING),
    /** The timer cannot be stopped once started, so this host cannot turn off HA without a reset. */
    NOWAYOUT(Kind.WARNING),
    /** The device does not support the configured pretimeout (an early warning before the reset). */
    NO_PRETIMEOUT(Kind.WARNING),
    /**
     * There is no reliable helper process ({@code watchdog-holder}) to keep the device open. If the host process dies,
     * the reset may therefore be delayed by one whole timeout.
     */
    NO_HOLDER(Kind.WARNING),
    /** The {@code watchdog-holder} process, which keeps the device open, was killed and has been replaced. */
    HOLDER_KILLED(Kind.WARNING);

    private enum Kind {
        FATAL,
        BLOCKING,
        WARNING
    }

    private final Kind kind;

    WatchdogDoubt(Kind kind) {
        this.kind = kind;
    }

    /**
     * Returns whether this problem prevents arming but can be overridden with {@link HardwareWatchdogConfig#accepting}.
     */
    public boolean overridable() {
        return kind == Kind.BLOCKING;
    }

    /** Returns whether this problem is only a warning and does not prevent arming. */
    public boolean isWarning() {
        return kind == Kind.WARNING;
    }
}
