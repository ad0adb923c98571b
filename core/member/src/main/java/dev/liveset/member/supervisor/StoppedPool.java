package dev.liveset.member.supervisor;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.codec.formats.ConfigRecordFile;
import dev.liveset.codec.formats.PoolEditions;
import dev.liveset.codec.formats.PoolReaddress;
import dev.liveset.codec.formats.PoolRecord;
import dev.liveset.internal.Edition;
import dev.liveset.internal.PoolAddresses;
import dev.liveset.member.support.LocalFiles;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.host.NewDiskNote;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Finds a pool as a starting host would, and changes its addresses while none of its hosts runs. */
public final class StoppedPool {
    private final MemberSettings settings;
    private final PoolConfig first;
    private final PoolConfig known;

    private StoppedPool(MemberSettings settings) throws IOException {
        this.settings = settings;
        byte[] saved = new LocalFiles(settings.directory()).read(PoolLocator.FILE);
        ConfigRecord word = saved == null ? null : ConfigRecordFile.decode(saved);
        PoolConfig given = settings.pool();
        if (word != null
                && (given == null || given.generation().equals(word.held().generation()))) {
            known = word.held();
        } else {
            known = given == null ? recorded() : given;
        }
        first = given == null ? known.withEdition(Edition.FIRST) : given;
    }

    /** See {@code Member.Builder.readdress}. */
    public static PoolConfig readdress(MemberSettings settings, Map<String, List<InetSocketAddress>> addresses) {
        try {
            return new StoppedPool(settings).readdress(addresses);
        } catch (IOException e) {
            throw new LivesetException(
                    Code.CANNOT_ACCESS_STATEFILE,
                    "The pool may not have its new addresses (" + IoReason.of(e)
                            + "); check the statefile and the state directory, and try again.",
                    e);
        }
    }

    private PoolConfig readdress(Map<String, List<InetSocketAddress>> addresses) throws IOException {
        String name = diskOf(NewDiskNote.follow(known, settings.directory(), this::newestOn));
        try (StatefileVdi disk = open(name)) {
            settings.keyring().settle(disk, settings.path(name));
            PoolReaddress change = new PoolReaddress(disk, first, settings.keys(), addresses);
            if (!diskOf(change.current()).equals(name)) {
                // The hosts may be running there, where this process would not see them.
                throw new IOException("the statefile has moved to " + settings.resolve(diskOf(change.current())));
            } else if (addresses.isEmpty()) {
                return change.current();
            }
            String problem = settings.heartbeat() == null ? PoolAddresses.problem(change.next()) : null;
            if (problem != null) {
                throw invalid(problem);
            }
            try (HeartbeatListener listener = HeartbeatListener.open(change.current())) {
                change.requireNoWriters();
                listener.requireSilence();
                change.write();
            }
            return change.next();
        }
    }

    private static String diskOf(PoolConfig pool) {
        return pool.edition().statefile().disk();
    }

    private PoolConfig recorded() throws IOException {
        try (StatefileVdi disk = open("")) {
            settings.keyring().settle(disk, settings.path(""));
            PoolConfig found = PoolRecord.read(disk, settings.keys());
            if (found == null) {
                throw invalid("No pool configuration can be read from " + settings.place()
                        + ". Check that it is the pool's statefile and that this host has the pool's key.");
            }
            return found;
        }
    }

    /** Returns null for a disk that cannot be read. If the pool still uses it, the next access reports why. */
    private PoolConfig newestOn(String name) {
        try (StatefileVdi disk = open(name)) {
            settings.keyring().settle(disk, settings.path(name));
            return PoolEditions.read(disk, first, settings.keys()).newest(HostSet.EMPTY);
        } catch (IOException | LivesetException e) {
            return null;
        }
    }

    private StatefileVdi open(String name) {
        String place = settings.resolve(name);
        return settings.opener() == null
                ? FileStatefileVdi.open(Path.of(place))
                : settings.opener().apply(place);
    }
}
