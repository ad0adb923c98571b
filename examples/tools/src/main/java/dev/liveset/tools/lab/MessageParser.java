package dev.liveset.tools.lab;

import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;

/** Converts a {@link Message} from the lab into a command for the agent. */
final class MessageParser {
    private MessageParser() {}

    /** Returns null for an unknown verb. Throws {@link dev.liveset.LivesetException} for a malformed id. */
    static Command parse(Message order) {
        return switch (order.verb()) {
            case "ha" -> pool(new PoolCommand.EnableHa(order.isTrue("enabled")));
            case "target" -> pool(new PoolCommand.SetHostFailuresToTolerate((int) order.number("failures")));
            case "define" -> pool(new PoolCommand.DefineVm(vm(order)));
            case "start" -> pool(new PoolCommand.StartVm(id(order), (int) order.number("host")));
            case "shutdown" -> pool(new PoolCommand.ShutdownVm(id(order)));
            case "move" -> pool(new PoolCommand.MoveVm(id(order), (int) order.number("host")));
            case "master" -> new Command.RequestMaster(order.isTrue("wanted"));
            default -> null;
        };
    }

    private static Command pool(PoolCommand command) {
        return new Command.ForPool(command);
    }

    private static VmId id(Message order) {
        return VmId.parse(order.text("vm"));
    }

    private static VmRecord vm(Message order) {
        VmRecord.Protection protection =
                order.isTrue("protected") ? VmRecord.Protection.RESTART : VmRecord.Protection.UNPROTECTED;
        return VmRecord.agile(id(order), order.text("name"), order.number("memory"), protection);
    }
}
