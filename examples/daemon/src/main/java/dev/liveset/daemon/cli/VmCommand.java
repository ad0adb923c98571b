package dev.liveset.daemon.cli;

import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.setup.VmAdoption;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.io.libvirt.Objection;
import dev.liveset.text.Utf8File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code liveset vm}: the subcommands that work on this machine's files. {@link VerbCommand} has the others. */
@Command(
        name = "vm",
        description = "Lists and manages the VMs of the pool. Works on any host.",
        mixinStandardHelpOptions = true)
public final class VmCommand {
    /** A value needs an equals sign, so that {@code --anyway db1} does not take the VM's name for one. */
    static final class AllUnlessNamed implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
        public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec option, Map<String, Object> how) {
            if (" ".equals(how.get("separator"))) {
                words.push(
                        Stream.of(Objection.values()).map(Objection::toString).collect(Collectors.joining(",")));
            }
            return false;
        }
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
            @Option(
                            names = "--anyway",
                            arity = "0..1",
                            split = ",",
                            paramLabel = "WHAT",
                            preprocessor = AllUnlessNamed.class,
                            description = "Accept these objections, as in --anyway=local-disk, or all if you name none:"
                                    + " ${COMPLETION-CANDIDATES}.")
                    List<Objection> anyway,
            @Parameters(index = "0", paramLabel = "NAME", description = "The name of the domain.") String name,
            @Parameters(
                            index = "1..*",
                            arity = "0..*",
                            paramLabel = "SETTING=VALUE",
                            description = "Optional settings.")
                    List<String> more)
            throws InterruptedException {
        LogOptions.off();
        VmAdoption adoption = new VmAdoption(host.config(), host.pool());
        Reply reply = adoption.protect(name, more == null ? List.of() : more, anyway == null ? List.of() : anyway);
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
        Reply reply = new VmAdoption(host.config(), host.pool()).unprotect(name, here);
        return reply.code() == 0 ? host.say(reply.text()) : host.refuse(reply.text());
    }

    @Command(
            name = "import",
            description =
                    "Restores the VMs and settings of an export, and starts the VMs that were set to run. Changes nothing if a line is invalid.",
            mixinStandardHelpOptions = true)
    int importAll(
            @Mixin RunningHost host,
            @Parameters(paramLabel = "FILE", description = "The output of 'vm export'.") Path file)
            throws IOException {
        List<String> request = new ArrayList<>(List.of("vm", "import-list", file.toString()));
        // A list of 10,000 VMs is larger than a file that is written by hand.
        Utf8File.lines(file, 16 << 20).forEach(line -> request.add(line.replace('\t', ' ')));
        Reply reply = host.withProgress(request);
        return host.printPlain(reply);
    }
}
