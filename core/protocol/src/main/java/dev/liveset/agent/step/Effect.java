package dev.liveset.agent.step;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.fencing.Verdict;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RunNews;
import dev.liveset.statefile.sections.HostSection;

/**
 * An action that a step of {@link HostAgent} asks the runtime to perform. Effects must be performed in order. Statefile
 * effects run on other threads, as {@code StatefileLoop} orders them, and all others are performed immediately. The agent
 * reuses the effects that occur with every heartbeat, so perform or encode them before the next step.
 */
public interface Effect {
    /** Calls the method of the visitor that matches this effect's type. */
    void giveTo(Taker taker);

    /** A visitor with one method for each type of effect. The compiler therefore checks that every type is handled. */
    interface Taker {
        void take(SendHeartbeat effect);

        void take(ReadStatefile effect);

        void take(WriteSection effect);

        void take(WriteGlobal effect);

        void take(ReadRegion effect);

        void take(WriteManifest effect);

        void take(WriteTable effect);

        void take(OverwriteSection effect);

        void take(ArmWatchdog effect);

        void take(FeedWatchdog effect);

        void take(DisarmWatchdog effect);

        void take(SelfFence effect);

        void take(ListVms effect);

        void take(StartVm effect);

        void take(StopVm effect);

        void take(CheckHealth effect);

        void take(RestartManagement effect);

        void take(PowerOff effect);

        void take(Notify effect);

        void take(ReportRun effect);

        void take(Report effect);

        void take(AnswerCommand effect);

        void take(Stopped effect);

        void take(Forward effect);

        void take(RunProbe effect);

        void take(ChangeAction effect);
    }

    /** Sends a heartbeat to each of the destination hosts. */
    final class SendHeartbeat implements Effect {
        public long destinations;
        public final HeartbeatMessage message = new HeartbeatMessage();
        /** Facts that are not sent, but saved with the heartbeat for an agent that resumes this incarnation. */
        public final OutageFacts facts = new OutageFacts();

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Reads the global section and the sections of all configured hosts. The result is an {@link Event.StatefileRead}
     * or an {@link Event.StatefileReadFailed}.
     */
    record ReadStatefile() implements Effect {
        static final ReadStatefile INSTANCE = new ReadStatefile();

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Writes this host's section. The result is an {@link Event.SectionWritten}. */
    final class WriteSection implements Effect {
        public final HostSection section = new HostSection();

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Reads the global section, updates its pool state and master, and writes it back. A damaged section is rebuilt if
     * both values are given. The result is an {@link Event.GlobalWritten}.
     *
     * @param poolState the state to write, or null to keep the current one
     * @param master the index to write, or {@link #KEEP_MASTER} to keep the current one
     */
    record WriteGlobal(dev.liveset.internal.PoolState poolState, int master) implements Effect {
        /** The value that leaves the master unchanged. */
        public static final int KEEP_MASTER = -2;

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Reads one region of a host. The result is an {@link Event.RegionRead}. */
    record ReadRegion(int host, RegionKind kind) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Writes this host's manifest to both slots of its region, the older slot first. The result is an
     * {@link Event.RegionWritten} once both are durable.
     */
    record WriteManifest(Manifest manifest) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Writes the pool table to both slots of this host's master region, with the given sequence number. The result is
     * an {@link Event.RegionWritten}.
     */
    record WriteTable(PoolTable table, long regionSequence) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Overwrites the unreadable section of a host that is waiting to be removed; see
     * <a href="{@docRoot}/manual/STORAGE.html">STORAGE</a>. The new content includes this host's index, its incarnation
     * and the attempt number, so no two such writes are identical. Regions are never overwritten. The result is an
     * {@link Event.SectionOverwritten}.
     */
    record OverwriteSection(int host, long attempt) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Arms the watchdog. The result is an {@link Event.WatchdogArmed}. */
    record ArmWatchdog(long timeoutNanos) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Feeds the watchdog so that it fires no later than {@code deadlineNanos}. The agent and the watchdog use the same
     * clock.
     */
    final class FeedWatchdog implements Effect {
        public long deadlineNanos;

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Disarms the watchdog. The result is an {@link Event.WatchdogDisarmed}. */
    record DisarmWatchdog() implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Resets this host immediately. It is the last effect that the agent ever returns.
     *
     * @param verdict the reason
     * @param lastWords the record to write to the statefile before the reset, or null if there is no region for it
     * @param farewell the messages to send to the pool before the reset, or null in interop pools
     * @param overdue whether the watchdog's deadline has already passed, which leaves no time for anything but the
     *     reset
     */
    record SelfFence(Verdict verdict, LastWords lastWords, Farewell farewell, boolean overdue) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Asks the hypervisor which VMs are running. The result is an {@link Event.VmsListed}. */
    record ListVms() implements Effect {
        static final ListVms INSTANCE = new ListVms();

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Starts a VM. The result is an {@link Event.VmStarted} with the same call id. */
    record StartVm(VmRecord vm, Permit permit, long callId) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Stops or live-migrates a VM. The result is an {@link Event.VmStopped} with the same call id.
     *
     * @param reason why the VM must leave this host
     * @param next the index of the host that will run the VM next, or -1 if there is none
     * @param moved the VM's record if it must be live-migrated, or null if it must be stopped
     */
    record StopVm(
            VmId vm, Permit permit, long callId, VmStop.Reason reason, int next, VmRecord moved, boolean asksGuest)
            implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Checks the health of the management agent or, unless {@code probe} is null, runs that probe. The result is an
     * {@link Event.HealthChecked} with the same call id.
     */
    record CheckHealth(long callId) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Restarts the management agent. The result is an {@link Event.ManagementRestarted} with the same call id. */
    record RestartManagement(long callId) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Asks the power fencer to cut another host's power. The result is an {@link Event.PowerReported} with the same
     * call id.
     */
    record PowerOff(int host, long callId) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Notifies the log and the listeners. */
    record Notify(PoolEvent event) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Tells the journal that a VM's run on this host has begun or ended. */
    record ReportRun(RunNews run) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Delivers the report that an {@link Event.ReportWanted} asked for. */
    record Report(long reportId, LivesetReport report) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Sends a command or an answer to another host. */
    record Forward(CommandPacket packet) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /** Runs a probe. The result is an {@link Event.Probed} with the same call id. */
    record RunProbe(long callId, Probe probe) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Answers a command.
     *
     * @param order the command if this host has not acted on it because it is not the master, otherwise null
     */
    record AnswerCommand(long commandId, CommandResult result, PoolCommand order) implements Effect {
        /**
         * The id of a command that the agent issues itself. It is forwarded like any other, but no caller waits for the
         * answer.
         */
        public static final long OWN_COMMAND = -1;

        /** Creates a final answer. */
        public AnswerCommand(long commandId, CommandResult result) {
            this(commandId, result, null);
        }

        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }

    /**
     * Reports that the agent has ended without fencing: its start failed, it left cleanly, or it lost the pool while
     * disarmed. No effect follows it.
     */
    record Stopped(LivesetException.Code code, String sentence) implements Effect {
        @Override
        public void giveTo(Taker taker) {
            taker.take(this);
        }
    }
}
