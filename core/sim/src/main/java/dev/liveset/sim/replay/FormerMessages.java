package dev.liveset.sim.replay;

import dev.liveset.VmId;
import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.codec.formats.OrderCodec;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.statefile.sections.BootRecord;
import java.util.Set;

/** The records in which releases up to 0.7.0 stored several kinds of events or commands. {@link StoredShapes} names them. */
final class FormerMessages {
    /** A class that only recordings still have. */
    interface Former {
        Object today();
    }

    record CommandGiven(long commandId, Command command, Long untilNanos, CommandPacket packet, ChangeInput change)
            implements Former {
        @Override
        public Event today() {
            if (command == null) {
                return change == null ? new Event.Forwarded(packet) : change;
            }
            return change == null
                    ? new Event.CommandGiven(commandId, command, untilNanos)
                    : new Event.SuspensionWanted(commandId, untilNanos);
        }
    }

    record HealthChecked(long callId, Event.Health outcome, String why, Probe.Result probed) implements Former {
        @Override
        public Event today() {
            return probed == null ? new Event.HealthChecked(callId, outcome, why) : new Event.Probed(callId, probed);
        }
    }

    record VmStarted(VmId vm, long callId, CallOutcome outcome, String why, BootRecord fenced, boolean locked)
            implements Former {
        @Override
        public Event today() {
            return fenced == null
                    ? new Event.VmStarted(vm, callId, outcome, why, locked)
                    : new Event.LossHandled(fenced);
        }
    }

    enum Mode {
        ADD_OR_REPLACE,
        ADD,
        EDIT,
        EDIT_HOST,
        EDIT_POOL
    }

    record DefineVm(VmRecord vm, Mode mode, Set<VmSetting> settings) implements Former {
        @Override
        @SuppressWarnings("EnumOrdinal") // The ordinals are the numbers in the datagram.
        public PoolCommand today() {
            return OrderCodec.definition(mode.ordinal(), vm, settings);
        }
    }

    enum Scope {
        VM,
        POOL,
        HOST,
        REBOOT
    }

    record StartVm(VmId vm, int preferredHost, Scope scope) implements Former {
        @Override
        public PoolCommand today() {
            return switch (scope) {
                case VM -> new PoolCommand.StartVm(vm, preferredHost);
                case POOL -> new PoolCommand.PoolOn();
                case HOST, REBOOT -> new PoolCommand.HostOn(preferredHost);
            };
        }
    }

    record ShutdownVm(VmId vm, Scope scope, int host) implements Former {
        @Override
        public PoolCommand today() {
            return switch (scope) {
                case VM -> new PoolCommand.ShutdownVm(vm);
                case POOL -> new PoolCommand.PoolOff();
                case HOST -> new PoolCommand.Maintenance(host, vm.equals(OrderCodec.ANYWAY), false);
                case REBOOT -> new PoolCommand.LeaveForReboot(host);
            };
        }
    }

    private FormerMessages() {}
}
