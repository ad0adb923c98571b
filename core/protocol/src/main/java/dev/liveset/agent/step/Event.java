package dev.liveset.agent.step;

import dev.liveset.VmId;
import dev.liveset.fencing.PowerReport;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * An input to {@link HostAgent#step}. The caller may reuse the events that occur in every heartbeat cycle
 * ({@link Tick}, {@link PacketReceived}, {@link StatefileRead} and {@link SectionWritten}), because the agent keeps no
 * reference to them after the step.
 */
public interface Event {
    /** Calls the method of the visitor that matches this event's type. */
    void giveTo(Taker taker);

    /** A visitor with one method for each type of event. The compiler therefore checks that every type is handled. */
    interface Taker {
        void take(Tick event);

        void take(PacketReceived event);

        void take(LinkChanged event);

        void take(WitnessChanged event);

        void take(StatefileRead event);

        void take(StatefileReadFailed event);

        void take(SectionWritten event);

        void take(GlobalWritten event);

        void take(RegionRead event);

        void take(RegionWritten event);

        void take(SectionOverwritten event);

        void take(WatchdogArmed event);

        void take(WatchdogDisarmed event);

        void take(VmsListed event);

        void take(VmStarted event);

        void take(VmStopped event);

        void take(ReportWanted event);

        void take(HealthChecked event);

        void take(ManagementRestarted event);

        void take(PowerReported event);

        void take(CommandGiven event);

        void take(Forwarded event);

        void take(Probed event);

        void take(LossHandled event);

        void take(SuspensionWanted event);

        void take(ChangeInput event);
    }

    /** Time has passed. The agent expects this event every {@link dev.liveset.Timings#tickNanos()}. */
    record Tick() implements Event {
        public static final Tick INSTANCE = new Tick();

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** A heartbeat was received from a configured host's address, and has been decoded and authenticated. */
    record PacketReceived(HeartbeatMessage message) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** This host's network links have gained or lost their carrier. */
    record LinkChanged(boolean up) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** The pool's witness has become reachable or unreachable. A host without a witness never gets this event. */
    record WitnessChanged(boolean reached) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.ReadStatefile} has completed. Each section has its own status. */
    record StatefileRead(StatefileSnapshot snapshot) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.ReadStatefile} has failed completely. */
    record StatefileReadFailed(String why) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.WriteSection} has completed. */
    final class SectionWritten implements Event {
        /** Whether the write succeeded and is durable. */
        public boolean ok;
        /** When the write started, on the host's clock. */
        public long beganNanos;

        public SectionWritten with(boolean durable, long began) {
            ok = durable;
            beganNanos = began;
            return this;
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.WriteGlobal} has completed. */
    record GlobalWritten(boolean ok) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * An {@link Effect.ReadRegion} has completed.
     *
     * @param host the index of the host that owns the region
     * @param kind which of that host's regions was read
     * @param beganNanos when the read started
     * @param status the result of the read
     * @param content a {@link Manifest}, {@link PoolTable} or {@link LastWords}, depending on the kind; null unless the
     *     status is valid
     */
    record RegionRead(int host, RegionKind kind, long beganNanos, RegionStatus status, Object content)
            implements Event {
        public Manifest manifest() {
            return (Manifest) content;
        }

        public PoolTable table() {
            return (PoolTable) content;
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.WriteManifest} or {@link Effect.WriteTable} has completed for all requested slots. */
    record RegionWritten(RegionKind kind, long sequence, boolean ok) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.OverwriteSection} has completed. */
    record SectionOverwritten(int host, boolean ok) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * An attempt to arm the watchdog has completed.
     *
     * @param timeoutNanos the timeout that the watchdog reported, or 0 if it could not be armed
     * @param granularityNanos how long after its deadline the watchdog may fire
     * @param guaranteesAllVms whether a reset by the watchdog stops every VM on this host
     * @param why the reason why it could not be armed, or an empty string
     */
    record WatchdogArmed(long timeoutNanos, long granularityNanos, boolean guaranteesAllVms, String why)
            implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An attempt to disarm the watchdog has completed. */
    record WatchdogDisarmed(boolean ok) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * The hypervisor has answered an {@link Effect.ListVms}.
     *
     * @param running the VMs on this host, including those that are starting or arriving; null if the listing failed
     * @param sights the state of each VM, or null if the hypervisor reported only which VMs are running
     */
    record VmsListed(Set<VmId> running, Collection<VmSight> sights) implements Event {
        private static final VmId NO_VM = new VmId(0, 0);

        /** Creates a listing that says only which VMs are running. */
        public VmsListed(Set<VmId> running) {
            this(running, null);
        }

        /** Creates a listing that threw. Its only sight is of no VM, and has the hypervisor's message. */
        public static VmsListed failed(String why) {
            return new VmsListed(null, List.of(new VmSight(NO_VM, VmState.GONE, why)));
        }

        /** Returns the message of a listing that {@link #failed}, or else null. */
        public String failure() {
            VmSight first = running != null || sights == null || sights.isEmpty()
                    ? null
                    : sights.iterator().next();
            return first != null && first.vm().equals(NO_VM) ? first.words() : null;
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.StartVm} has ended. */
    record VmStarted(VmId vm, long callId, CallOutcome outcome, String why, boolean locked) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** The application's scheduler has dealt with the VMs of a fenced incarnation. */
    record LossHandled(BootRecord fenced) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * An {@link Effect.StopVm} has ended.
     *
     * @param busy whether a move has thrown {@code VmBusyException}
     */
    record VmStopped(VmId vm, long callId, CallOutcome outcome, String why, boolean busy) implements Event {
        public VmStopped(VmId vm, long callId, CallOutcome outcome, String why) {
            this(vm, callId, outcome, why, false);
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Requests a report of everything that this host knows. The agent answers with an {@link Effect.Report} that has
     * the same id.
     */
    record ReportWanted(long reportId) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.CheckHealth} has ended. If the check failed, {@code why} describes the problem. */
    record HealthChecked(long callId, Health outcome, String why) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.RunProbe} has ended. */
    record Probed(long callId, Probe.Result result) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** The outcome of a health check. */
    enum Health {
        /** The management agent is healthy. */
        WELL,
        /** The management agent is not healthy. */
        FAILED,
        /** The check could not be started. */
        NOT_LAUNCHED
    }

    /** An {@link Effect.RestartManagement} has ended. */
    record ManagementRestarted(long callId, boolean ok, String why) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** An {@link Effect.PowerOff} has ended. */
    record PowerReported(int host, long callId, PowerReport report) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Another host has sent an authenticated command or answer. */
    record Forwarded(CommandPacket packet) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * The application wants this host to leave the pool with its VMs running.
     *
     * @param untilNanos when to give up if the watchdog is still running
     */
    record SuspensionWanted(long commandId, long untilNanos) implements Event {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * An operator or the application has given a command. The agent answers it with an {@link Effect.AnswerCommand}
     * that has the same id.
     *
     * @param untilNanos the deadline by which a master must accept a pool command; null if it must not be forwarded
     */
    record CommandGiven(long commandId, Command command, Long untilNanos) implements Event {
        /** Creates a command for this host only. */
        public CommandGiven(long commandId, Command command) {
            this(commandId, command, null);
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }
}
