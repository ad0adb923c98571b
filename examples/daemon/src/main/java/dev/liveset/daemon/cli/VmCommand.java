package dev.liveset.daemon.cli;

import dev.liveset.codec.TextFile;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.setup.VmAdoption;
import dev.liveset.daemon.support.LogOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset vm}: lists and manages the pool's VMs. */
@Command(
        name = "vm",
        description = "Lists and manages the VMs of the pool. Works on any host.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel =
                "(list | protect | unprotect | add | set | remove | start | stop | migrate | export | import)")
public final class VmCommand implements Runnable {
    private static final String SETTINGS =
            "protection=restart|best-effort|none, order=N, delay=TIME, memory=AMOUNT, hosts=HOST,HOST or all, group=N,"
                    + " apart=always|if-possible, stays-down=yes|no, apart-racks=yes|no, together=N, prefer=HOST,HOST or none, failback=yes|no,"
                    + " shutdown-timeout=TIME";

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing subcommand: list, protect, unprotect, add, set, remove, start, stop, migrate, export or import.");
    }

    @Command(name = "list", description = "Lists all VMs with their state and host.", mixinStandardHelpOptions = true)
    int list(@Mixin RunningHost host) {
        return host.ask("vm", "list");
    }

    @Command(
            name = "protect",
            description = {
                "Hands a libvirt domain on this host over to the pool, for example: liveset vm protect db1 order=1",
                "A running VM keeps running, and a stopped one stays stopped. It remains a libvirt domain, and is"
                        + " mirrored to the pool's shared directory. The settings are those of 'vm add'."
            },
            mixinStandardHelpOptions = true)
    int protect(
            @Mixin RunningHost host,
            @Option(names = "--anyway", description = "Accept a VM that fails the start check, as with a local disk.")
                    boolean anyway,
            @Parameters(index = "0", paramLabel = "NAME", description = "The name of the domain.") String name,
            @Parameters(
                            index = "1..*",
                            arity = "0..*",
                            paramLabel = "SETTING=VALUE",
                            description = "Optional settings.")
                    List<String> more)
            throws InterruptedException {
        LogOptions.off();
        VmAdoption adoption = new VmAdoption(host.config(), words -> host.reply(words.toArray(String[]::new)));
        Reply reply = adoption.protect(name, more == null ? List.of() : more, anyway);
        return reply.code() == 0 ? host.say(reply.text()) : host.refuse(reply.text());
    }

    @Command(
            name = "unprotect",
            description = {
                "Returns a VM to plain libvirt, with its snapshots, on the host that ran it last.",
                "A running VM keeps running. The pool no longer restarts or changes it."
            },
            mixinStandardHelpOptions = true)
    int unprotect(
            @Mixin RunningHost host,
            @Option(names = "--here", description = "Define a stopped VM on this host, because its last host is lost.")
                    boolean here,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name)
            throws InterruptedException {
        LogOptions.off();
        Reply reply =
                new VmAdoption(host.config(), words -> host.reply(words.toArray(String[]::new))).unprotect(name, here);
        return reply.code() == 0 ? host.say(reply.text()) : host.refuse(reply.text());
    }

    @Command(
            name = "add",
            description = {
                "Adds a VM to the pool, for example: liveset vm add web 512 MiB order=1",
                "Settings: " + SETTINGS
            },
            mixinStandardHelpOptions = true)
    public int add(
            @Mixin RunningHost host,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name,
            @Parameters(
                            arity = "0..*",
                            paramLabel = "MEMORY [SETTING=VALUE]",
                            description = "Its memory, and optional settings. With libvirt, the memory is read from the"
                                    + " VM's definition unless you give more.")
                    List<String> more) {
        return host.ask(words("add", name, more == null ? List.of() : more));
    }

    @Command(
            name = "set",
            description = {
                "Changes a VM's settings, for example: liveset vm set web protection=best-effort",
                "Settings: " + SETTINGS
            },
            mixinStandardHelpOptions = true)
    int set(
            @Mixin RunningHost host,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name,
            @Parameters(arity = "1..*", paramLabel = "SETTING=VALUE", description = "What to change.")
                    List<String> more) {
        return host.ask(words("set", name, more));
    }

    @Command(
            name = "remove",
            description = "Removes a stopped VM from the pool. Its disks are not deleted.",
            mixinStandardHelpOptions = true)
    int remove(
            @Mixin RunningHost host,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name) {
        return host.ask("vm", "remove", name);
    }

    @Command(
            name = "start",
            description = "Starts a VM: on the given host if it has room, otherwise on any host.",
            mixinStandardHelpOptions = true)
    int start(
            @Mixin RunningHost host,
            @Option(names = "--wait", description = "Wait until the VM is running.") boolean wait,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name,
            @Parameters(arity = "0..1", paramLabel = "HOST", description = "The preferred host.") String where) {
        return host.ask(wait, words("start", name, where == null ? List.of() : List.of(where)));
    }

    @Command(
            name = "stop",
            description = "Shuts a VM down. It stays stopped until you start it again.",
            mixinStandardHelpOptions = true)
    int stop(
            @Mixin RunningHost host,
            @Option(names = "--wait", description = "Wait until the VM has stopped.") boolean wait,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name) {
        return host.ask(wait, words("stop", name, List.of()));
    }

    @Command(
            name = "migrate",
            aliases = "move",
            description = "Migrates a VM to another host, live if the hypervisor supports it.",
            mixinStandardHelpOptions = true)
    int migrate(
            @Mixin RunningHost host,
            @Option(names = "--wait", description = "Wait until the migration has finished.") boolean wait,
            @Parameters(paramLabel = "NAME", description = "The name of the VM.") String name,
            @Parameters(paramLabel = "HOST", description = "The destination host.") String where) {
        return host.ask(wait, words("migrate", name, List.of(where)));
    }

    @Command(
            name = "export",
            description = "Prints the pool's VMs and their settings as a backup: liveset vm export > vms.txt",
            mixinStandardHelpOptions = true)
    int export(@Mixin RunningHost host) {
        return host.exactly().ask("vm", "export");
    }

    @Command(
            name = "import",
            description =
                    "Adds the VMs of an exported list to the pool, and starts those that were set to run. Changes nothing if a line is invalid.",
            mixinStandardHelpOptions = true)
    int importAll(
            @Mixin RunningHost host,
            @Parameters(paramLabel = "FILE", description = "The output of 'vm export'.") Path file)
            throws IOException {
        List<String> request = new ArrayList<>(List.of("vm", "import-list", file.toString()));
        // A list of 10,000 VMs is larger than a file that is written by hand.
        TextFile.read(file, 8 << 20, 1 << 20).lines().forEach(line -> request.add(line.replace('\t', ' ')));
        Reply reply = host.reply(request.toArray(String[]::new));
        return host.printPlain(reply);
    }

    private static List<String> words(String verb, String name, List<String> more) {
        List<String> words = new ArrayList<>(List.of("vm", verb, name));
        words.addAll(more);
        return words;
    }
}
