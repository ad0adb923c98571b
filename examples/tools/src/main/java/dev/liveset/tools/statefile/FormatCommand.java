package dev.liveset.tools.statefile;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.daemon.admin.statefile.StatefileFormatter;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.SettingsFile;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.runtime.KeyFiles;
import dev.liveset.tools.xhad.XhadConf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code liveset format}: formats a pool's statefile. */
@Command(
        name = "format",
        description = {
            "Formats a pool's statefile. No host of the pool may be running. An existing file or a"
                    + " device needs --force.",
            "Run it once, on one machine, before the first host starts. To format again, choose a new generation.",
            "The pool has the settings of 'pool create'. If this machine has been in a pool before, HA is off until"
                    + " 'vm import' or 'ha on'."
        },
        mixinStandardHelpOptions = true)
public final class FormatCommand implements Callable<Integer> {
    @Mixin
    private LogOptions log = new LogOptions();

    @ArgGroup(multiplicity = "1")
    private Source source;

    @Option(names = "--force", description = "Format an existing statefile. Still refused if a host is writing to it.")
    private boolean force;

    @Option(
            names = "--overwrite",
            description = "With --force: format a disk that holds a file system, a partition table or similar"
                    + " data, which is lost. Still refused if this machine is using the disk.")
    private boolean overwrite;

    @Option(
            names = "--vms",
            paramLabel = "N",
            defaultValue = "100",
            description = "With --config: the number of VMs to make room for; ${DEFAULT-VALUE} by default,"
                    + " none with --interop.")
    private int vms;

    @Option(names = "--interop", description = "With --config: use xhad's format, for a pool that includes xhad hosts.")
    private boolean interop;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "The pool's keys; the first one signs. By default, the key-file named in the pool file, or else a key beside the statefile.")
    private Path keyFile;

    /** Where the pool is described. */
    static final class Source {
        @Option(names = "--pool", paramLabel = "FILE", description = "The pool file.")
        private Path pool;

        @Option(names = "--config", paramLabel = "FILE", description = "The xhad.conf of any host of the pool.")
        private Path config;
    }

    @Override
    public Integer call() throws IOException {
        log.apply();
        PoolConfig pool;
        Path statefile;
        int room;
        boolean isRebuilt = false;
        if (source.config == null) {
            PoolFile file = HostFile.pool(source.pool);
            pool = file.pool();
            statefile = StatefileDisk.locate(file.statefile());
            room = file.maxVms();
            SettingsFile settings = SettingsFile.read(source.pool);
            settings.requireNoCommentAfterValue();
            requirePolicy(settings, statefile);
            isRebuilt = StatePaths.isUsed(
                    Path.of(settings.values().getOrDefault("state-dir", StatePaths.DEFAULT_DIRECTORY)));
            keyFile = keyFile == null ? HostFile.keyFile(source.pool) : keyFile;
        } else {
            XhadConf conf = XhadConf.read(source.config, interop ? PoolConfig.Mode.INTEROP : PoolConfig.Mode.STRICT);
            conf.warnings().forEach(System.err::println);
            pool = conf.pool();
            statefile = conf.statefile();
            room = vms;
        }
        if (!force && StatefileDisk.exists(statefile)) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The statefile " + StatefileDisk.words(statefile)
                            + " already exists. Formatting it erases the pool's list of VMs. To do so anyway, stop all"
                            + " hosts and use --force.");
        }
        PoolKeys keys = KeyOption.given(keyFile);
        boolean makesKey = keys == null && source.config == null;
        if (makesKey && !StatefileDisk.isFile(statefile)) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "A new pool needs a key, and Liveset makes one only beside a statefile that is a file. Run"
                            + " '(umask 077; openssl rand -hex 32 > /etc/liveset.key)', copy that file to every host,"
                            + " and add 'key-file = /etc/liveset.key' to " + source.pool
                            + " there. On a private network, 'key-file = none' declines a key.");
        }
        StatefileFormatter.format(statefile, pool, room, formatter(statefile, pool, room, keys, isRebuilt));
        System.out.println("Formatted " + StatefileDisk.words(statefile) + "."
                + (makesKey ? " The pool's key is in " + KeyFiles.beside(statefile) + "." : "")
                + (isRebuilt
                        ? " This host has been in a pool before, so HA is off until 'liveset vm import' or 'liveset ha on'."
                        : ""));
        return 0;
    }

    /** With xhad.conf, the toolstack has the VMs and the settings of HA. */
    private StatefileFormatter.Formatter formatter(
            Path statefile, PoolConfig pool, int room, PoolKeys keys, boolean isRebuilt) {
        return source.config == null
                ? vdi -> StatefileFormat.formatNew(
                        vdi, pool, room, keys == null ? KeyFiles.create(statefile) : keys, overwrite, isRebuilt)
                : vdi -> StatefileFormat.format(vdi, pool, room, keys == null ? PoolKeys.none() : keys, overwrite);
    }

    /** Each host takes the policy from its own copy of the file, so this command cannot choose it for them. */
    private void requirePolicy(SettingsFile settings, Path statefile) throws IOException {
        if (!settings.values().containsKey("policy")
                && StatefileDisk.policyFor(statefile) == PoolConfig.Policy.MAJORITY) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The storage of " + StatefileDisk.words(statefile) + " can stall when a host fails, and only the"
                            + " majority policy survives that. Add 'policy = majority' to " + source.pool
                            + " on every host, or 'policy = xenserver' if the storage runs on other machines.");
        }
    }
}
