package dev.liveset.io;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.fencing.Watchdog;
import dev.liveset.internal.Internal;
import dev.liveset.io.machine.DrillRecord;
import dev.liveset.io.machine.HolderWatch;
import dev.liveset.io.machine.Lateness;
import dev.liveset.io.machine.Libc;
import dev.liveset.io.machine.LinuxWatchdogOpener;
import dev.liveset.io.machine.WatchdogDevice;
import dev.liveset.io.machine.WatchdogRules;
import dev.liveset.io.probe.WatchdogFinding;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The machine's hardware watchdog, accessed through a device such as {@code /dev/watchdog}. It can be armed only if it
 * passes <a href="{@docRoot}/manual/WATCHDOG.html">its checks</a>. While it is armed, a helper process ({@code watchdog-holder})
 * also keeps the device open, so that a crash of the host process does not close the device, which would restart the
 * timer.
 *
 * <p>The timer counts whole seconds, so every timeout is rounded down to a value that the device is known to accept.
 * When an immediate reset is needed, this class first asks the kernel to reset the machine without flushing any data.
 * If that request fails, the timer still fires. See <a href="{@docRoot}/manual/WATCHDOG.html">WATCHDOG</a>.
 */
@NullMarked
public final class HardwareWatchdog implements Watchdog {
    private static final long SECOND = 1_000_000_000L;
    /** The value of {@link #current} while no entry of {@link #timeouts} is in effect. */
    private static final int NONE = -1;

    private final HardwareWatchdogConfig config;
    private final WatchdogDevice.Opener opener;
    private final Path resetTrigger;
    private final LongSupplier nanoClock;
    private final Runnable rebootCall;

    private List<WatchdogFinding> findings = List.of();
    /** The driver's name for the device; null until the device has been opened. */
    private String identity;

    private Lateness drilled = Lateness.UNKNOWN;
    /** How long after its deadline the timer may fire. The value is published once, so no later feed may exceed it. */
    private long latenessNanos = SECOND;

    /** The timeout with which the device was armed. */
    private long armedNanos;

    private WatchdogDevice device;
    private HolderWatch holder;
    /**
     * Whether {@link #granularityNanos} includes a whole extra timeout, because no reliable holder existed at arming.
     */
    private boolean mayBeFedOnceMore;

    private FileOutputStream trigger;
    /** Null between {@link #takeUp} and the first feed, because probing timeouts feeds the watchdog. */
    private TimeoutTable timeouts;

    /**
     * The longest timeout that a feed may still probe. After {@link #takeUp}, the first feeds' limits may allow only
     * shorter ones. It is 0 after {@link #arm}, which probes them all.
     */
    private long probesUpToSeconds;

    /** The index of the timeout in effect. */
    private int current;

    private int currentSeconds;
    /** When the timer expires, or slightly later. */
    private long deadlineNanos;
    /** The latest deadline passed to any feed so far. */
    private long latestLimitNanos;

    private boolean fedLast;

    HardwareWatchdog(
            HardwareWatchdogConfig config,
            WatchdogDevice.Opener opener,
            Path resetTrigger,
            LongSupplier nanoClock,
            Runnable rebootCall) {
        this.config = config;
        this.rebootCall = rebootCall;
        this.opener = opener;
        this.resetTrigger = resetTrigger;
        this.nanoClock = nanoClock;
    }

    /**
     * Returns a watchdog for the configured device, and {@linkplain FireDrill#loadDriver loads its driver} if necessary.
     * The device is not opened until {@link #arm} is called.
     */
    public static HardwareWatchdog of(HardwareWatchdogConfig config) {
        config.drillRecord()
                .ifPresent(record -> FireDrill.of(config.device(), record).loadDriver());
        return new HardwareWatchdog(
                config,
                new LinuxWatchdogOpener(config.device(), Path.of("/sys/class/watchdog")),
                Path.of("/proc/sysrq-trigger"),
                System::nanoTime,
                HardwareWatchdog::reboot);
    }

    private static void reboot() {
        Libc.require();
        Libc.reboot(Libc.RB_AUTOBOOT);
    }

    /**
     * {@inheritDoc}
     *
     * <p>This implementation also throws, and leaves the timer stopped, if the device fails a check and the
     * configuration does not {@linkplain HardwareWatchdogConfig#accepting accept} that failure.
     */
    @Override
    public synchronized long arm(long timeoutNanos) {
        if (device != null) {
            throw new IllegalStateException("armed already");
        }
        int longestSeconds = wholeSeconds(timeoutNanos);
        List<WatchdogFinding> found = new ArrayList<>();
        Optional<DrillRecord> drill = drill();
        found.addAll(WatchdogRules.ofDrill(drill, name()));
        WatchdogRules.require(config, found); // Check before opening: some devices cannot be stopped again.
        WatchdogDevice opened = opener.open();
        try {
            found.addAll(WatchdogRules.ofKind(opened, opener.nowayout()));
            found.addAll(WatchdogRules.ofGuests(opened, opener));
            WatchdogRules.require(config, found);
            timeouts = TimeoutTable.tryOut(opened, longestSeconds);
            probesUpToSeconds = 0;
            identity = opened.identity();
            int usableSeconds = timeouts.usableSeconds(longestSeconds);
            int index = timeouts.within(usableSeconds);
            if (index < 0) {
                throw noTimeout(identity, usableSeconds);
            }
            found.addAll(WatchdogRules.ofDevice(identity, drill, longestSeconds, timeouts.secondsRead(index), name()));
            WatchdogRules.require(config, found);
            if (opener.nowayout()) {
                found.add(WatchdogRules.nowayout(name()));
            }
            setLateness(Lateness.of(drill), timeouts.secondsRead(index));
            current = NONE;
            device = opened;
            apply(index);
            latestLimitNanos = deadlineNanos;
            fedLast = false;
            setPretimeout(found);
            trigger = openTrigger();
            armedNanos = timeouts.secondsRead(index) * SECOND;
            findings = List.copyOf(found);
            holder = HolderWatch.start(name(), opened::startHolder);
            mayBeFedOnceMore = !holder.isReliable();
            return armedNanos;
        } catch (RuntimeException e) {
            device = null;
            throw stop(opened)
                    ? e
                    : error("failed and does not stop, so this machine will be reset: " + e.getMessage());
        }
    }

    /**
     * Checks whether the device supports a timeout. The device is not accessed, because setting a timeout would feed
     * the watchdog. The check uses the result of the {@link FireDrill}, the limits that the kernel publishes, and the
     * timeouts that were probed when this watchdog was armed.
     */
    @Override
    public void checkTimeout(long timeoutNanos) {
        int seconds = wholeSeconds(timeoutNanos);
        TimeoutTable tried;
        String knownAs;
        synchronized (this) { // Files are read outside the lock, so that a slow disk cannot delay a feed.
            tried = timeouts;
            knownAs = identity;
        }
        if (!opener.exists()) {
            throw error(name() + " does not exist; load its driver, or name another watchdog device");
        }
        String otherKind = opener.otherKind();
        if (!otherKind.isEmpty()) {
            throw new LivesetException(Code.WATCHDOG_ERROR, WatchdogRules.otherKind(config.device(), otherKind) + ".");
        }
        Optional<DrillRecord> drill = drill();
        WatchdogRules.require(config, WatchdogRules.ofDrill(drill, name()));
        String driver =
                knownAs != null ? knownAs : drill.map(DrillRecord::identity).orElse("not opened yet");
        int expected = tried == null ? seconds : tried.expectedSeconds(seconds);
        if (expected < Math.max(1, opener.shortestSeconds())) {
            throw noTimeout(driver, tried == null ? seconds : tried.usableSeconds(seconds));
        }
        int limit = opener.longestSeconds();
        if (limit > 0 && limit < TimeoutTable.shortestTried(seconds)) {
            throw error("(" + driver + ") counts at most " + limit + " s; use shorter watchdog timeouts");
        }
        int read = limit > 0 ? Math.min(limit, expected) : expected;
        WatchdogRules.require(config, WatchdogRules.ofDevice(driver, drill, seconds, read, name()));
    }

    private static int wholeSeconds(long timeoutNanos) {
        if (timeoutNanos < SECOND) {
            throw error("counts whole seconds; use watchdog timeouts of 1 s or more");
        }
        return (int) Math.min(timeoutNanos / SECOND, Integer.MAX_VALUE);
    }

    private static LivesetException noTimeout(String driver, int seconds) {
        return error("(" + driver + ") has no timeout of " + seconds + " s or less; use longer watchdog timeouts");
    }

    /** Sets the lateness that is published to the pool, for timeouts up to this one. */
    private void setLateness(Lateness lateness, long longestSeconds) {
        drilled = lateness;
        latenessNanos = Math.max(SECOND, lateness.nanosAt(longestSeconds));
    }

    /**
     * Like {@link #takeUp(long)}, but bases {@link #granularityNanos()} on the timeout that the device currently has.
     * That value says how long after its deadline the watchdog may fire. Later feeds use a longer timeout only if the
     * watchdog would still fire within that margin.
     */
    @Override
    public synchronized boolean takeUp() {
        return takeUp(0);
    }

    /**
     * Takes over the running watchdog from this host's previous process, without interrupting the timer. This method
     * copies the device's open file descriptor from {@code watchdog-holder}, the helper process that keeps the device
     * open. If the system does not allow the copy, the method returns false, and the timer expires and resets the
     * machine.
     */
    @Override
    public synchronized boolean takeUp(long timeoutNanos) {
        if (device != null) {
            if (timeoutNanos > 0 && !fedLast) { // The pool's timeout has changed, so the next feed probes again.
                forgetTimeouts(timeoutNanos);
                armedNanos = Math.max(currentSeconds * SECOND, timeoutNanos);
                setLateness(drilled, armedNanos / SECOND);
            }
            return false;
        }
        try {
            Lateness lateness = Lateness.of(drill()); // First, so that a damaged record changes nothing.
            WatchdogDevice left = opener.takeUp();
            if (left == null) {
                return false;
            }
            HolderWatch own = HolderWatch.start(name(), left::startHolder);
            if (!own.isReliable()) {
                own.end();
                left.close();
                return false;
            }
            opener.endFormerHolders();
            device = left;
            holder = own;
            mayBeFedOnceMore = false;
            forgetTimeouts(timeoutNanos);
            identity = left.identity();
            currentSeconds = left.timeoutSeconds();
            deadlineNanos = nanoClock.getAsLong() + currentSeconds * SECOND;
            latestLimitNanos = deadlineNanos;
            fedLast = false;
            trigger = openTrigger();
            setLateness(lateness, Math.max(currentSeconds, timeoutNanos / SECOND));
            return true;
        } catch (LivesetException e) {
            return false;
        }
    }

    /** @param timeoutNanos the pool's timeout, or 0 if it is unknown */
    private void forgetTimeouts(long timeoutNanos) {
        timeouts = null;
        current = NONE;
        probesUpToSeconds = timeoutNanos > 0 ? timeoutNanos / SECOND : Integer.MAX_VALUE;
    }

    /** Throws if no {@code watchdog-holder} would keep the device open between two processes. */
    @Override
    public synchronized void checkTakeUp() {
        if (device != null && !holder.isReliable()) {
            throw error(
                    "cannot be taken over by a new Liveset process, because no helper process would keep the device open during the restart; see WATCHDOG.md");
        }
    }

    /**
     * After {@link #takeUp}, probes the timeouts that expire before this limit, and again whenever a limit allows a longer
     * one. Returns whether the timeouts are now known.
     */
    private boolean probeTimeouts(long limitNanos) {
        long seconds = secondsWithin(limitNanos - nanoClock.getAsLong());
        boolean isWorthProbing = timeouts == null || timeouts.mayLack(Math.min(seconds, probesUpToSeconds));
        if (!isWorthProbing || seconds < 1) {
            return timeouts != null;
        }
        TimeoutTable tried = TimeoutTable.tryOut(device, (int) Math.min(seconds, Integer.MAX_VALUE));
        if (tried.shortest() < 0) {
            reset("its watchdog supports no timeout that is short enough");
            return false;
        }
        timeouts = tried;
        if (tried.isSettable()) { // Otherwise nothing was set, and the timer was not fed.
            current = tried.shortest();
            currentSeconds = tried.secondsRead(current);
            deadlineNanos = nanoClock.getAsLong() + spanNanos(currentSeconds);
        }
        return true;
    }

    /** The effective length of a timeout: the timeout plus any lateness beyond the published value. */
    private long spanNanos(long seconds) {
        return seconds * SECOND + Math.max(0, drilled.nanosAt(seconds) - latenessNanos);
    }

    /** The longest timeout whose {@link #spanNanos} is at most this time. */
    private long secondsWithin(long nanos) {
        long seconds = nanos / SECOND;
        return drilled.nanosAt(seconds) <= latenessNanos
                ? seconds
                : Math.min(seconds, drilled.secondsEndingWithin(nanos + latenessNanos));
    }

    private String name() {
        return config.device().toString();
    }

    private Optional<DrillRecord> drill() {
        return config.drillRecord()
                .flatMap(record -> new FireDrill(opener, record, FireDrill.bootId(), nanoClock, nanos -> {}).outcome());
    }

    /**
     * Sets the alarm that precedes the reset. A device that cannot do that is reported; it still resets the machine.
     */
    private void setPretimeout(List<WatchdogFinding> found) {
        int seconds = (int) config.pretimeout().toSeconds();
        if (seconds == 0) {
            return;
        }
        boolean possible = (device.options() & WatchdogDevice.PRETIMEOUT) != 0
                && seconds < timeouts.secondsRead(timeouts.shortest());
        int read = possible ? device.setPretimeoutSeconds(seconds) : -1;
        if (read != seconds) {
            device.setPretimeoutSeconds(0); // Some drivers set a different value from the one requested.
            found.add(new WatchdogFinding(
                    WatchdogDoubt.NO_PRETIMEOUT,
                    "The watchdog " + name() + " (" + device.identity() + ") does not take a pretimeout of " + seconds
                            + " s; it must be shorter than "
                            + timeouts.secondsRead(timeouts.shortest()) + " s, the shortest timeout it is fed with"));
        }
    }

    /**
     * Returns the problems found during and after arming. Each is either a warning or a failed check that the operator
     * has accepted.
     *
     * @hidden
     */
    @Internal
    public synchronized List<WatchdogFinding> findings() {
        List<WatchdogFinding> all = new ArrayList<>(findings);
        if (holder == null) {
            return List.copyOf(all);
        }
        all.addAll(holder.findings());
        if (mayBeFedOnceMore && all.stream().noneMatch(one -> one.doubt() == WatchdogDoubt.NO_HOLDER)) {
            all.add(
                    new WatchdogFinding(
                            WatchdogDoubt.NO_HOLDER,
                            "The watchdog " + name()
                                    + " was armed without the helper process that makes it fire on time if Liveset crashes. Until it is armed again, a failover from this host takes one watchdog timeout longer"));
        }
        return List.copyOf(all);
    }

    private FileOutputStream openTrigger() {
        try {
            return new FileOutputStream(resetTrigger.toFile());
        } catch (IOException e) {
            return null; // The reset then relies on the timer alone.
        }
    }

    /**
     * Returns whether this watchdog caused the machine's last reboot.
     *
     * @throws IllegalStateException if the watchdog is not armed
     */
    public synchronized boolean causedLastReset() {
        requireArmed();
        return (device.bootStatus() & WatchdogDevice.CARDRESET) != 0;
    }

    /**
     * Returns how long after its deadline the watchdog may fire, in nanoseconds: one second, or the lateness measured
     * by the {@link FireDrill} if that is more. The measured lateness is scaled up if the watchdog's timeout is longer
     * than the one that the drill tested.
     *
     * <p>A helper process, {@code watchdog-holder}, normally keeps the device open. If no reliable helper existed when
     * the watchdog was armed, the death of the host process closes the device, and the kernel feeds the timer once
     * more. That feed may come just before the reset is due, so the result then includes one more timeout and the
     * lateness for that timeout.
     */
    @Override
    public synchronized long granularityNanos() {
        return latenessNanos + (mayBeFedOnceMore ? extraTimeoutNanos(armedNanos / SECOND) : 0);
    }

    private long extraTimeoutNanos(long seconds) {
        return seconds * SECOND + drilled.nanosAt(seconds);
    }

    /**
     * Restarts the timer so that it expires no later than the deadline. Does nothing if a feed would not postpone the
     * timer's expiry.
     *
     * <p>A pause between reading the clock and feeding the device would make the timer expire too late, so this method
     * reads the clock again afterwards and shortens the timeout if necessary. If the timer would still expire too late,
     * this method resets the machine immediately. Otherwise the VMs could be restarted elsewhere before the timer
     * expires.
     */
    @Override
    public synchronized void feed(long limitNanos) {
        requireArmed();
        if (fedLast) {
            return;
        }
        if (!probeTimeouts(limitNanos)) {
            return;
        }
        latestLimitNanos = latestLimitNanos - limitNanos < 0 ? limitNanos : latestLimitNanos;
        if (!expireNoLaterThan(isHolderMissing() ? halfWayTo(limitNanos) : limitNanos)) {
            shorten(nanoClock.getAsLong());
            resetWhenTooLate();
        }
    }

    /** Whether the pool relies on a holder that was killed and has not been replaced yet. */
    private boolean isHolderMissing() {
        return !mayBeFedOnceMore && !holder.isReliable();
    }

    /**
     * Halves the remaining time, so that the timer expires in time even if the death of this process feeds it once
     * more.
     */
    private long halfWayTo(long limitNanos) {
        long now = nanoClock.getAsLong();
        return now + (limitNanos - now) / 2;
    }

    /**
     * Sets the timer to expire as late as possible within the limit. Returns false if it still expires after the limit.
     */
    private boolean expireNoLaterThan(long limitNanos) {
        while (true) {
            long now = nanoClock.getAsLong();
            int index = timeouts.within(secondsWithin(limitNanos - now));
            boolean inTime = deadlineNanos - limitNanos <= 0;
            if (index < 0 || (inTime && expiryOf(index, now) - deadlineNanos <= 0)) {
                return inTime;
            }
            apply(index);
            if (deadlineNanos - limitNanos <= 0) {
                return true;
            }
        }
    }

    private long expiryOf(int index, long now) {
        return now + spanNanos(timeouts.secondsRead(index));
    }

    private void resetWhenTooLate() {
        if (deadlineNanos - latestLimitNanos > 0) {
            reset("it was paused while feeding its watchdog, which would now fire too late");
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>If the device fails during this call, the timer keeps running and the result is {@link Long#MAX_VALUE},
     * meaning that the time of the reset is unknown.
     */
    @Override
    public synchronized long feedLast(long requestedNanos) {
        requireArmed();
        if (timeouts == null) {
            fedLast = true;
            return deadlineNanos + latenessNanos;
        }
        try {
            expireSoonAfter(requestedNanos);
            return deadlineNanos + latenessNanos + (holder.isReliable() ? 0 : extraTimeoutNanos(currentSeconds));
        } catch (LivesetException e) {
            return Long.MAX_VALUE;
        }
    }

    /**
     * Leaves the timer alone if it expires soon enough. Otherwise also tries shorter timeouts than {@link #arm} did,
     * because the host no longer needs to survive.
     */
    private void expireSoonAfter(long requestedNanos) {
        long now = nanoClock.getAsLong();
        long seconds = Math.max(0, requestedNanos - now - 1) / SECOND + 1;
        int index = timeouts.atLeast(seconds);
        boolean sooner = expiryOf(index, now) - deadlineNanos < 0;
        boolean tooSoon = !fedLast && deadlineNanos - requestedNanos < 0;
        fedLast = true;
        if ((sooner || tooSoon) && expiryOf(index, now) - latestLimitNanos <= 0) {
            apply(index);
        } else if (tooSoon) {
            expireNoLaterThan(latestLimitNanos);
        }
        for (long shorter = seconds; isWorthTrying(shorter) && !tryShorter((int) shorter); shorter++) {
            // The device rejected this timeout. Try one second more.
        }
        if (deadlineNanos - latestLimitNanos > 0 && !expireNoLaterThan(latestLimitNanos)) {
            shorten(nanoClock.getAsLong());
            resetWhenTooLate();
        }
    }

    private boolean isWorthTrying(long seconds) {
        return timeouts.isSettable()
                && seconds < timeouts.secondsRead(timeouts.shortest())
                && nanoClock.getAsLong() + seconds * SECOND - deadlineNanos < 0;
    }

    private boolean tryShorter(int seconds) {
        int read = device.setTimeoutSeconds(seconds);
        if (read > 0) {
            current = NONE;
            restart(read);
        }
        return read > 0;
    }

    /** Handles a limit below the device's shortest timeout. Sets that timeout only if it brings the reset closer. */
    private void shorten(long now) {
        int shortest = timeouts.shortest();
        if (expiryOf(shortest, now) - deadlineNanos < 0) {
            apply(shortest);
        }
    }

    private void apply(int index) {
        if (index != current) {
            int seconds = device.setTimeoutSeconds(timeouts.secondsAsked(index));
            if (seconds != timeouts.secondsRead(index) && timeouts.isSettable()) {
                throw error("was set to " + timeouts.secondsRead(index) + " s, but uses " + seconds + " s");
            }
            current = index;
        }
        restart(timeouts.secondsRead(index));
    }

    private void restart(int seconds) {
        device.keepAlive();
        currentSeconds = seconds;
        deadlineNanos = nanoClock.getAsLong() + spanNanos(seconds);
    }

    @Override
    public synchronized void disarm() {
        if (device == null) {
            return;
        }
        if (!stop(device)) {
            throw error("cannot be stopped once it runs (nowayout), so the host must keep feeding it; to end HA"
                    + " without a reset, allow the driver to stop");
        }
        device = null;
        closeTrigger();
    }

    /**
     * Stops and closes the device. Returns false if the timer keeps running; the device then stays open and keeps its
     * holder.
     */
    private boolean stop(WatchdogDevice running) {
        boolean disabled = running.disable();
        boolean magic = WatchdogRules.stopsByMagic(running);
        if (!disabled && (!magic || opener.nowayout())) {
            return false;
        }
        if (holder != null) {
            holder.end(); // Only the last close of the file stops the timer.
            holder = null;
        }
        if (magic) {
            running.writeMagic();
        }
        running.close();
        if (!disabled && !opener.provenStopped()) {
            throw error("was told to stop but nothing proves that it did, so this machine may be reset");
        }
        return true;
    }

    /**
     * Resets the machine through the kernel's sysrq trigger, and then shortens the timer as a fallback. This method
     * calls reboot(2) only if no timer is running, because reboot(2) stops most watchdog drivers before shutting down
     * the devices. If that shutdown hung, nothing would reset the machine.
     */
    @Override
    public synchronized void reset(String reason) {
        if (trigger == null && device == null) {
            trigger = openTrigger();
        }
        if (trigger != null) {
            try {
                trigger.write('b');
            } catch (IOException e) {
                // The timer or the call below still resets the machine.
            }
        }
        if (device != null && timeouts != null) {
            shorten(nanoClock.getAsLong());
        } else if (device == null) {
            rebootCall.run();
        }
    }

    /** Returns true, because resetting the machine stops every VM on it. */
    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    /**
     * Releases this object without stopping the timer. If the timer is running, the device stays open until this
     * process exits, because closing the device would feed the timer.
     */
    @Override
    public synchronized void close() {
        if (device != null) {
            device = null;
            closeTrigger();
        }
    }

    private void closeTrigger() {
        try {
            if (trigger != null) {
                trigger.close();
            }
        } catch (IOException e) {
            // No data was written, so none can be lost.
        }
        trigger = null;
    }

    private void requireArmed() {
        if (device == null) {
            throw new IllegalStateException("not armed");
        }
    }

    private static LivesetException error(String why) {
        return new LivesetException(Code.WATCHDOG_ERROR, "The hardware watchdog " + why + ".");
    }
}
