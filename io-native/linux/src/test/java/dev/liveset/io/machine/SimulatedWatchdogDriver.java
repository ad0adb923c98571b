package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** The kernel's side of a watchdog: a timer on virtual time that fires unless it is fed or properly stopped. */
public final class SimulatedWatchdogDriver implements WatchdogDevice.Opener, WatchdogDevice {
    private static final long SECOND = 1_000_000_000L;

    public long nowNanos = 500;
    /** Virtual time that passes inside every ioctl, as if the caller were paused there; used once. */
    public long pauseNanos;

    public int options = MAGICCLOSE | KEEPALIVEPING;
    public boolean settable = true;
    public boolean nowayout;
    public boolean isDom0;
    public boolean isLoaded = true;
    public boolean disableWorks = true;
    /** Timeouts are rounded up to a multiple of this. */
    public int stepSeconds = 1;

    public int shortestSeconds = 1;
    /** 0 for no limit. */
    public int longestSeconds;
    /** Whether the kernel publishes those two limits. */
    public boolean publishesLimits;

    public int timeoutSeconds = 60;
    public int bootStatus;
    public String identity = "simulated";
    public int pretimeoutSeconds;
    /** An alarm that cannot be taken away. */
    public boolean pretimeoutStays;

    /** Whether a second process can be had that keeps the file open. */
    public volatile boolean holders = true;

    public String weakness = "";
    /** How often a holder was started. */
    public final AtomicInteger started = new AtomicInteger();

    private volatile SimulatedHolder holder;
    public boolean busy;
    public boolean open;
    public boolean running;
    private boolean magic;
    private long firesAtNanos;

    public long clock() {
        return nowNanos;
    }

    /** Seconds until it fires, from now. */
    public double firesInSeconds() {
        return (firesAtNanos - nowNanos) / (double) SECOND;
    }

    private void restart() {
        running = true;
        nowNanos += pauseNanos;
        pauseNanos = 0;
        firesAtNanos = nowNanos + timeoutSeconds * SECOND;
    }

    @Override
    public WatchdogDevice open() {
        if (busy) {
            throw new LivesetException(Code.WATCHDOG_ERROR, "busy");
        }
        open = true;
        magic = false;
        restart();
        return this;
    }

    /** How often another process has come to the open file of this one. */
    int takenUp;

    private SimulatedHolder former;

    @Override
    public WatchdogDevice takeUp() {
        if (!running || !isHeld()) {
            return null;
        }
        takenUp++;
        former = holder;
        open = true;
        return this;
    }

    @Override
    public void endFormerHolders() {
        former.end();
    }

    @Override
    public int shortestSeconds() {
        return publishesLimits ? shortestSeconds : 0;
    }

    @Override
    public int longestSeconds() {
        return publishesLimits ? longestSeconds : 0;
    }

    @Override
    public boolean exists() {
        return isLoaded;
    }

    @Override
    public String module(String identity) {
        return "simulated_wdt";
    }

    @Override
    public void load(String module) {
        isLoaded |= module.equals("simulated_wdt");
    }

    @Override
    public String otherKind() {
        return "";
    }

    @Override
    public boolean resetByWatchdog() {
        return (bootStatus & CARDRESET) != 0;
    }

    @Override
    public boolean isDom0() {
        return isDom0;
    }

    @Override
    public boolean nowayout() {
        return nowayout;
    }

    @Override
    public boolean provenStopped() {
        return !running;
    }

    @Override
    public int options() {
        return options;
    }

    @Override
    public String identity() {
        return identity;
    }

    @Override
    public int bootStatus() {
        return bootStatus;
    }

    @Override
    public int timeoutSeconds() {
        return timeoutSeconds;
    }

    @Override
    public int setTimeoutSeconds(int seconds) {
        if (!settable || seconds < shortestSeconds || (longestSeconds > 0 && seconds > longestSeconds)) {
            return -1;
        }
        timeoutSeconds = (seconds + stepSeconds - 1) / stepSeconds * stepSeconds;
        restart();
        return timeoutSeconds;
    }

    @Override
    public int setPretimeoutSeconds(int seconds) {
        pretimeoutSeconds = pretimeoutStays ? pretimeoutSeconds : seconds;
        return pretimeoutSeconds;
    }

    @Override
    public void keepAlive() {
        restart();
    }

    @Override
    public boolean disable() {
        if (nowayout || !disableWorks) {
            return false;
        }
        running = false;
        return true;
    }

    @Override
    public void writeMagic() {
        magic = true;
    }

    @Override
    public void close() {
        open = false;
        closeLast();
    }

    /** The kernel's end of a file that no process has open any more: what does not stop is fed once more. */
    private void closeLast() {
        if (open || isHeld() || !running) {
            return;
        }
        if ((magic || (options & MAGICCLOSE) == 0) && !nowayout) {
            running = false;
        } else {
            restart();
        }
    }

    /** The process that feeds is killed; what else has the file open lives on. */
    public void killFeeder() {
        open = false;
        closeLast();
    }

    public boolean isHeld() {
        SimulatedHolder latest = holder;
        return latest != null && latest.dead.getCount() > 0;
    }

    public void killHolder() {
        holder.end();
    }

    @Override
    public Holder startHolder() {
        if (!holders) {
            throw new LivesetException(Code.WATCHDOG_ERROR, "there is no shell");
        }
        holder = new SimulatedHolder();
        started.incrementAndGet();
        return holder;
    }

    private final class SimulatedHolder implements Holder {
        private final CountDownLatch dead = new CountDownLatch(1);

        @Override
        public String weakness() {
            return weakness;
        }

        @Override
        public void awaitEnd() {
            try {
                dead.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void end() {
            dead.countDown();
            closeLast();
        }
    }
}
