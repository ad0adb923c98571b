package dev.liveset.sim.world;

import dev.liveset.LivesetException;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.fencing.Watchdog;
import dev.liveset.sim.parts.HostClock;

/** The agent's interface to a simulated machine's watchdog. Deadlines use the clock that never stops. */
final class WatchdogDevice implements Watchdog {
    private final SimHost host;
    /** Whether this process has armed the watchdog or taken it over. */
    private boolean isOurs;

    /** Whether the watchdog was taken over, and has not been armed or fed since. */
    private boolean isTakenUp;

    WatchdogDevice(SimHost host) {
        this.host = host;
    }

    /** Whether the agent keeps running, in which case a disarm means that HA is off. */
    private boolean isOnline() {
        return host.process() instanceof AgentProcess agent && agent.isOnline();
    }

    @Override
    public long arm(long timeoutNanos) {
        if (host.watchdog().armed() && !isOurs) {
            throw new LivesetException(LivesetException.Code.WATCHDOG_ERROR, "a former process has left it running");
        }
        long timeout = host.watchdog().arm(timeoutNanos);
        host.pool().log().add(host.index(), () -> timeout > 0 ? "watchdog armed" : "watchdog cannot be armed");
        if (timeout == 0) {
            throw new LivesetException(LivesetException.Code.WATCHDOG_ERROR, "there is no such device");
        }
        host.disarmState().arm();
        isOurs = true;
        isTakenUp = false;
        return timeout;
    }

    @Override
    public boolean takeUp() {
        isOurs = host.watchdog().armed();
        isTakenUp = isOurs;
        return isOurs;
    }

    @Override
    public void feed(long deadlineNanos) {
        isTakenUp = false;
        HostClock clock = host.clock();
        host.watchdog().feed(clock.virtualDuration(deadlineNanos - clock.steadyNanos()));
    }

    @Override
    public long feedLast(long deadlineNanos) {
        long now = host.clock().steadyNanos();
        return now + host.watchdog().feedLast(deadlineNanos - now);
    }

    @Override
    public long granularityNanos() {
        return host.pool().config().timings().watchdogGranularityNanos();
    }

    @Override
    public void disarm() {
        if (isLeftBySwitch()) {
            host.disarmState().rest();
            host.membership().processEnded();
        } else if (isOnline() && !host.disarmState().doesWithoutWatchdog()) {
            host.disarmState().rest();
        } else {
            host.disarmState().disarm();
            if (!isOnline()) {
                // A successor stops the watchdog of a member that had not promised a reset yet.
                host.membership().processEnded();
            }
        }
        host.pool().log().add(host.index(), () -> "watchdog disarmed");
    }

    /**
     * Returns whether the watchdog was taken over from a member that ended while HA was being turned on or off, and
     * whose manifest says <i>not armed</i>.
     */
    private boolean isLeftBySwitch() {
        return isTakenUp
                && host.membership().lives()
                && host.durableManifest() != null
                && !host.durableManifest().armed();
    }

    @Override
    public void reset(String reason) {
        if (host.process() instanceof AgentProcess agent) {
            agent.reset(reason);
        } else {
            host.fence(VerdictCode.AGENT_FAILED);
        }
    }

    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    @Override
    public void close() {}
}
