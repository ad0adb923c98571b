package dev.liveset.daemon.cli;

import dev.liveset.daemon.control.LocalPool;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.setup.PoolCreateCommand;
import dev.liveset.daemon.setup.PoolJoinCommand;
import dev.liveset.daemon.setup.PoolReaddressCommand;
import dev.liveset.daemon.setup.PoolTokenCommand;
import dev.liveset.member.HostView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset pool off} and {@code pool on}: shuts down all VMs, or starts them again. */
@Command(
        name = "pool",
        description = {
            "Creates, joins or updates a pool. Also shuts down all VMs before the machines are switched off, or starts them again.",
            "  liveset pool off    shut them down, the last start group first",
            "  liveset pool on     start the VMs that were running before",
            "Both work on any host. The VMs also start automatically when the pool comes back after all"
                    + " machines were down."
        },
        mixinStandardHelpOptions = true,
        subcommands = {
            PoolCreateCommand.class,
            PoolJoinCommand.class,
            PoolTokenCommand.class,
            PoolKeyCommand.class,
            PoolReaddressCommand.class,
            PoolUpdateCommand.class
        })
public final class PoolSwitchCommand implements Callable<Integer> {
    /** The exit code that tells a calling host that no VM waits here. */
    private static final int NONE_WAITS = 3;

    enum Position {
        ON,
        OFF
    }

    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningHost host;

    @Mixin
    private RemoteShell remote;

    @Parameters(arity = "0..1", paramLabel = "off|on", description = "One of the actions above.")
    private Position position;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (position == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "Missing subcommand: create, join, token, change-key, readdress, update, off or on.");
        }
        if (position == Position.OFF) {
            return host.ask("pool", "off");
        }
        boolean waitsHere = !host.reply("pool", "waiting").equals(Reply.done("0"));
        if (!waitsHere && RemoteShell.wasForwarded()) {
            return NONE_WAITS;
        }
        return waitsHere || !remote.mayForward(host) ? host.ask("pool", "on") : askTheOthers();
    }

    /** After the {@code pool off} of an older version, only the host on which it was typed knows what ran. */
    private int askTheOthers() throws IOException, InterruptedException {
        List<String> others = LocalPool.others(host.pool().onlineView()).stream()
                .map(HostView::name)
                .toList();
        List<String> failed = new ArrayList<>();
        for (String name : others) {
            Reply reply = remote.runOn(name, host.withOptions(List.of("pool", "on")));
            if (reply.code() == 0) {
                return host.print(reply);
            } else if (reply.code() != NONE_WAITS) {
                failed.add(name);
            }
        }
        return host.refuse(
                failed.isEmpty()
                        ? "The pool is already on. To start a stopped VM: liveset vm start NAME"
                        : "The pool is not off. If 'liveset pool off' was run on a host with an older release,"
                                + " only that host knows which VMs were running. Run this on "
                                + String.join(" or ", failed) + ": liveset pool on");
    }
}
