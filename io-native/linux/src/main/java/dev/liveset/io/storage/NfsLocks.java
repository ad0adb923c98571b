package dev.liveset.io.storage;

import dev.liveset.runtime.files.MountTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How long an NFS server keeps the locks that QEMU held on a dead host. */
final class NfsLocks {
    /** Older kernels do not show the lease. This is the default of Linux's server. */
    private static final Duration USUAL_LEASE = Duration.ofSeconds(90);

    private static final Pattern MOUNT = Pattern.compile("^device \\S+ mounted on (\\S+) ");
    private static final Pattern LEASE = Pattern.compile(",lease_time=(\\d{1,9})");

    private NfsLocks() {}

    /** Before version 4, locks have no lease. */
    static boolean lastUntilReboot(MountTable.Entry mount) {
        return mount.type().equals("nfs") && !mount.isNfs4() && !areLocal(mount);
    }

    /** Whether the server never learns of a lock. QEMU takes POSIX locks, so {@code local_lock=flock} does not count. */
    static boolean areLocal(MountTable.Entry mount) {
        return mount.type().equals("nfs")
                && !mount.isNfs4()
                && (mount.options().contains("nolock") || Set.of("all", "posix").contains(mount.option("local_lock")));
    }

    static Duration lease(Path root, MountTable.Entry mount) {
        Duration lease = USUAL_LEASE;
        boolean isOfMount = false;
        for (String line : MountTable.lines(root.resolve("proc/self/mountstats"))) {
            Matcher head = MOUNT.matcher(line);
            Matcher seconds = LEASE.matcher(line);
            if (head.find()) {
                isOfMount = MountTable.path(head.group(1)).equals(Optional.of(mount.point()));
            } else if (isOfMount && seconds.find()) {
                lease = Duration.ofSeconds(Long.parseLong(seconds.group(1)));
            }
        }
        return lease;
    }
}
