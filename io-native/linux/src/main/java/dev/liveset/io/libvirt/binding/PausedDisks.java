package dev.liveset.io.libvirt.binding;

import com.sun.jna.Native;
import dev.liveset.VmId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Prepares the disks of a paused guest for another migration. After a migration, QEMU activates the disks only when the
 * guest runs, and before version 10 it aborts if it must hand over a disk that is not active. Those versions have no
 * command to activate one. But they do so before they export a disk, even if the export then fails for lack of a server.
 */
public final class PausedDisks {
    private static final long FIXED_VERSION = 10_000_000;
    private static final String NO_SERVER = "NBD server not running";
    private static final String EXPORT = "liveset-activation";
    private static final Pattern NODE = Pattern.compile("\"node-name\": ?\"([^\"]+)\"");

    /** What QEMU may say to a writable export of an active disk. It hides a failure to activate, as for a lock. */
    private static final Pattern OF_AN_ACTIVE_DISK =
            Pattern.compile(NO_SERVER + "|[Cc]onflict|Cannot export read-only node");

    static {
        Native.register(PausedDisks.class, SetupCalls.LIBRARY);
    }

    private PausedDisks() {}

    /** Returns why the domain must run before it can migrate. Empty if it need not, as when it is not paused. */
    public static Optional<String> activate(long connection, VmId vm) throws LibvirtException {
        DomainState state = Domains.isQemu(connection) ? Domains.find(connection, vm) : null;
        if (state == null || !state.isPaused() || qemuVersion(connection) >= FIXED_VERSION) {
            return Optional.empty();
        }
        return Domains.on(connection, vm, domain -> activate(domain, state)).flatMap(obstacle -> obstacle);
    }

    private static Optional<String> activate(long domain, DomainState state) throws LibvirtException {
        if (!QemuCalls.ask(domain, "query-migrate", "").contains("\"status\"")) {
            return Optional.empty(); // This process has taken part in no migration.
        } else if (QemuCalls.ask(domain, "query-status", "").contains("\"postmigrate\"")) {
            // QEMU refuses this migration. A source that a migration has left behind must never be resumed.
            return state.isPausedForMigration() ? Optional.empty() : Optional.of("its last migration has failed");
        }
        List<String> nodes = NODE.matcher(QemuCalls.ask(domain, "query-named-block-nodes", "\"flat\":true"))
                .results()
                .map(node -> node.group(1))
                .toList();
        for (String node : nodes) {
            if (!export(domain, node, false).contains(NO_SERVER)
                    || !OF_AN_ACTIVE_DISK.matcher(export(domain, node, true)).find()) {
                return Optional.of("QEMU cannot take over its disks, which another program may be using");
            }
        }
        return Optional.empty();
    }

    private static String export(long domain, String node, boolean isWritable) throws LibvirtException {
        String id = "\"id\":\"" + EXPORT + "\"";
        String answer = QemuCalls.ask(
                domain,
                "block-export-add",
                id + ",\"type\":\"nbd\",\"node-name\":\"" + node + "\",\"writable\":" + isWritable);
        if (answer.contains("\"return\"")) {
            QemuCalls.ask(domain, "block-export-del", id); // A backup has just started a server.
        }
        return answer;
    }

    private static long qemuVersion(long connection) throws LibvirtException {
        long[] version = new long[1];
        Libvirt.checked(virConnectGetVersion(connection, version), "libvirt does not know QEMU's version");
        return version[0];
    }

    private static native int virConnectGetVersion(long connection, long[] version);
}
