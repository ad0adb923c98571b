package dev.liveset.daemon.setup;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.support.Addresses;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.member.Member;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset pool readdress}: gives a stopped pool new heartbeat addresses. */
@Command(
        name = "readdress",
        description = {
            "Gives the hosts of a stopped pool new heartbeat addresses, for example after a move to another subnet."
                    + " Without arguments, it lists the addresses.",
            "Run it once, on any host. It is refused while a host runs. For a running pool, see 'liveset ha network'."
        },
        mixinStandardHelpOptions = true)
public final class PoolReaddressCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = HostSetup.CONFIG,
            description = "The local host's configuration file; ${DEFAULT-VALUE} by default.")
    private Path config;

    @Option(
            names = "--state-dir",
            paramLabel = "DIR",
            description = "The local host's state directory; by default the one that its file names.")
    private Path stateDirectory;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The pool's keys; by default those that the local host uses.")
    private Path keyFile;

    @Parameters(
            paramLabel = "HOST=ADDRESS[,ADDRESS]",
            description = "A host's address on each network. It keeps its port unless you add :PORT. A host that you"
                    + " leave out keeps its addresses.")
    private List<String> words = List.of();

    @Override
    public Integer call() {
        Map<String, List<InetSocketAddress>> addresses = parse(words);
        Path directory = stateDirectory == null ? HostFile.stateDirectory(config) : stateDirectory;
        Member.Builder host = HostFile.pool(config)
                .configure(Member.builder(), KeyOption.given(keyFile == null ? HostFile.keyFile(config) : keyFile))
                .directory(Objects.requireNonNullElse(directory, Path.of(StatePaths.DEFAULT_DIRECTORY)));
        if (!addresses.isEmpty()) {
            spec.commandLine().getErr().println("Checking that no host runs. This takes at least 10 s.");
            spec.commandLine().getErr().flush();
        }
        PoolConfig pool = host.readdress(addresses);
        PrintWriter out = spec.commandLine().getOut();
        pool.hosts().stream().filter(each -> !each.isVacant()).forEach(each -> out.println(words(each)));
        if (!addresses.isEmpty()) {
            out.println("The pool has these addresses now. Start the hosts; their configuration files need no change.");
        }
        out.flush();
        return 0;
    }

    static Map<String, List<InetSocketAddress>> parse(List<String> words) {
        Map<String, List<InetSocketAddress>> addresses = new LinkedHashMap<>();
        for (String word : words) {
            int sign = word.lastIndexOf('=');
            if (sign < 1 || sign == word.length() - 1) {
                throw invalid("'" + word + "' is not HOST=ADDRESS; write, for example, alpha=10.0.1.1.");
            }
            List<String> ofHost = Stream.of(word.substring(sign + 1).split(",", -1))
                    .map(address -> Addresses.withPort(address, 0))
                    .toList();
            String name = word.substring(0, sign);
            if (addresses.put(name, List.of(Addresses.parse(ofHost))) != null) {
                throw invalid("Host " + name + " is named twice; put a comma between its addresses instead.");
            }
        }
        return addresses;
    }

    private static String words(HostConfig host) {
        return PlainText.of(
                host.addresses().stream().map(Addresses::text).collect(Collectors.joining(",", host.name() + "=", "")));
    }
}
