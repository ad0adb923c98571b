package dev.liveset.daemon.setup;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolEditions;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.TextFile;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset pool join}: configures this machine from a token, and adds it to the running pool. */
@Command(
        name = "join",
        description = "Adds this machine to a running pool, and starts it. The shared storage must be mounted under"
                + " the same path as on the other hosts. If the command is interrupted, run it again.",
        mixinStandardHelpOptions = true)
public final class PoolJoinCommand implements Callable<Integer> {
    private static final Duration WORK = Duration.ofMinutes(2);

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "TOKEN",
            description = "From 'liveset pool create' or 'liveset pool token'. With -, it is read from standard input,"
                    + " which keeps it out of the shell's history.")
    private String word;

    @Mixin
    private HostSetup host;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LogOptions.off();
        JoinToken token = JoinToken.parse(word.equals("-") ? tokenOnStandardInput() : word);
        boolean isAgain = Settings.exist(host.config());
        Settings settings = isAgain ? earlier(token) : token.shared();
        if (!isAgain) {
            host.complete(settings, UUID.randomUUID());
        }
        if (!Files.isDirectory(settings.domains())) {
            throw Settings.invalid("There is no directory " + settings.domains()
                    + ". Mount the shared storage as on the other hosts.");
        }
        PoolKeys keys = keys(token);
        PoolConfig pool = current(isAgain ? HostFile.pool(host.config()) : settings.check(host.config()), keys);
        if (!isMember(settings, pool)) {
            add(settings, token, pool, keys, isAgain);
        }
        boolean isStarted = host.start(settings, pool);
        spec.commandLine()
                .getOut()
                .println(
                        isStarted
                                ? "This host has joined pool " + pool.name()
                                        + ". To check that it is ready for a failover: liveset doctor"
                                : "This host was added to pool " + pool.name() + ". Start its daemon: "
                                        + host.startCommand());
        spec.commandLine().getOut().flush();
        return 0;
    }

    private static boolean isMember(Settings settings, PoolConfig pool) {
        return pool.idsOf(pool.countedHosts())
                .contains(HostId.parse(settings.get("id").orElseThrow()));
    }

    /** Returns the settings that an earlier attempt wrote, or that this host had before it was removed. */
    private Settings earlier(JoinToken token) {
        Settings settings = Settings.read(host.config());
        if (settings.get("id").isEmpty()
                || !settings.get("generation").equals(token.shared().get("generation"))) {
            throw Settings.invalid("This machine is already configured in " + host.config()
                    + ". If it no longer belongs to that pool, stop its daemon and remove the file.");
        }
        return settings;
    }

    private static PoolKeys keys(JoinToken token) {
        List<byte[]> keys = token.keys().lines().map(HexFormat.of()::parseHex).toList();
        return keys.size() == 1 ? PoolKeys.of(keys.get(0)) : PoolKeys.of(keys.get(0), keys.get(1));
    }

    /** Reads the pool's configuration, which also proves that this machine reaches the statefile. */
    static PoolConfig current(PoolFile file, PoolKeys keys) {
        return PoolEditions.follow(file.pool(), name -> {
            try (StatefileVdi disk = StatefileDisk.open(file.disk(name))) {
                StatefileFormat.inspect(disk, file.pool(), keys);
                return PoolEditions.read(disk, file.pool(), keys).newest(0);
            } catch (IOException e) {
                throw new LivesetException(
                        LivesetException.Code.CANNOT_ACCESS_STATEFILE,
                        "The statefile " + StatefileDisk.words(file.disk(name)) + " cannot be read: " + e.getMessage(),
                        e);
            }
        });
    }

    private void add(Settings settings, JoinToken token, PoolConfig pool, PoolKeys keys, boolean isAgain)
            throws IOException, InterruptedException {
        List<InetSocketAddress> theirs = pool.hosts().stream()
                .filter(other -> !other.isVacant())
                .findFirst()
                .orElseThrow()
                .addresses();
        List<String> addresses =
                new ArrayList<>(host.givenAddresses(theirs.get(0).getPort()));
        for (InetSocketAddress other : addresses.isEmpty() ? theirs : List.<InetSocketAddress>of()) {
            addresses.add(HostSetup.words(
                    ThisMachine.addressBeside(other.getAddress(), ThisMachine.links()), other.getPort()));
        }
        if (!ControlClient.isAnswered(settings.stateDirectory())) {
            host.checkMachine(
                    settings,
                    pool,
                    addresses.stream().map(PoolJoinCommand::address).toList());
        }
        // The id must be on record before the pool has it, so that a second attempt does not add a second host.
        Path keyFile = settings.path("key-file").orElseThrow(() -> Settings.invalid("This pool needs a key-file."));
        boolean hadKey = Files.exists(keyFile);
        if (hadKey
                && !isAgain
                && !List.of(TextFile.read(keyFile).text().strip().split("\\s+", -1))
                        .equals(token.keys().lines().toList())) {
            throw Settings.invalid(
                    "The file " + keyFile + " holds a different key. If nothing needs it any more, remove it.");
        }
        Settings.write(keyFile, token.keys(), "rw-------");
        if (!isAgain) {
            Settings.write(host.config(), settings.text(), "rw-r--r--");
        }
        List<String> arguments = new ArrayList<>(List.of(host.name()));
        arguments.addAll(addresses);
        arguments.add("id=" + settings.get("id").orElseThrow());
        System.err.println("Asking the pool to add " + host.name() + " with " + String.join(", ", addresses) + " ...");
        Reply reply = new JoinRequests(settings.domains(), keys)
                .ask(
                        arguments,
                        HostSetup.patience(pool.timings()),
                        WORK.plusNanos(2 * pool.timings().bootJoinTimeoutNanos() + 4 * pool.longestWatchdogNanos()));
        if (reply.code() != 0 && !isMember(settings, current(HostFile.pool(host.config()), keys))) {
            if (!isAgain) {
                Files.delete(host.config());
            }
            if (!hadKey) {
                Files.delete(keyFile);
            }
            throw HostSetup.failed("This host has not joined; you can run the same command again. " + reply.text());
        }
    }

    private static InetSocketAddress address(String word) {
        int colon = word.lastIndexOf(':');
        String port = word.substring(colon + 1);
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65_535) {
            throw Settings.invalid("'" + word + "' is not an address. Write it like 10.0.0.4 or 10.0.0.4:21694.");
        }
        return new InetSocketAddress(word.substring(0, colon), Integer.parseInt(port));
    }

    private static String tokenOnStandardInput() throws IOException {
        byte[] token = System.in.readNBytes((1 << 20) + 1);
        if (token.length > 1 << 20) {
            throw Settings.invalid(
                    "The input is longer than 1 MiB, so it is not a token. Get one with: liveset pool token");
        }
        return new String(token, StandardCharsets.UTF_8);
    }
}
