package dev.liveset.daemon.cli;

import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Verb;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset xe}: accepts commands in the syntax of XenServer's {@code xe}. */
@Command(
        name = "xe",
        description = {
            "Accepts commands in the syntax of XenServer's xe, for example:",
            "  liveset xe pool-ha-enable",
            "  liveset xe pool-ha-compute-max-host-failures-to-tolerate",
            "  liveset xe pool-param-set ha-host-failures-to-tolerate=1",
            "  liveset xe vm-param-set uuid=UUID ha-restart-priority=restart order=1",
            "  liveset xe vm-start vm=web on=alpha",
            "A name can be used in place of a UUID, and 'xe' can be omitted: liveset pool-ha-enable"
        },
        mixinStandardHelpOptions = true)
public final class XeCommand implements Callable<Integer> {
    @Mixin
    private RunningHost host;

    @Mixin
    private RemoteShell remote;

    @Parameters(arity = "1..*", paramLabel = "COMMAND [KEY=VALUE]", description = "As for xe.")
    private List<String> words;

    @Option(names = "--wait", description = "Wait until the VM has started, stopped or migrated.")
    private boolean wait;

    /** xe reads an option such as --minimal as a parameter. */
    @Spec
    void passOptions(CommandSpec spec) {
        spec.parser().unmatchedOptionsArePositionalParams(true);
    }

    /** Whether this is a supported {@code xe} command. */
    public static boolean knows(String word) {
        return word.contains("-") && XeTranslator.commands().contains(word);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> order = XeTranslator.translate(words);
        if (Verb.of(order).orElseThrow() == Verb.HOST_POWER_DOWN) {
            String name = order.size() > 2 ? order.get(2) : null;
            return remote.order(host, name, () -> powerDown(order), "xe", words.get(0), "host=" + name);
        }
        boolean waits = wait && !Verb.of(order).orElseThrow().has(Flag.REACH);
        return VerbCommand.send(order, waits ? Map.of(Flag.WAIT, Flag.WAIT.word()) : Map.of(), host, remote);
    }

    private int powerDown(List<String> preparation) throws IOException, InterruptedException {
        // Otherwise a command meant for a trial host would take the real machine down.
        if (!new SystemdUnit(HostRestartCommand.UNIT).isProcess(host.processId())) {
            return host.refuse("The daemon was not started by the systemd unit, so Liveset leaves its machine alone."
                    + " Before you shut that down yourself: liveset host off --for-reboot");
        }
        Reply left = host.exchange(preparation);
        String action = words.get(0).equals("host-reboot") ? "reboot" : "poweroff";
        if (left.code() == 0
                && new ProcessBuilder("systemctl", action).inheritIO().start().waitFor() != 0) {
            return host.refuse(
                    "'systemctl " + action + "' failed. To bring the host back into the pool: liveset host on");
        }
        return host.print(left);
    }
}
