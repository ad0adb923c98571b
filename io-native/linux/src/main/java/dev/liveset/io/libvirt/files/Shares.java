package dev.liveset.io.libvirt.files;

import dev.liveset.io.libvirt.binding.FileCalls;
import dev.liveset.runtime.files.MountTable;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Finds out whether the network file system behind a path answers, before a loop that serves all VMs touches that path. A
 * call to a dead {@code hard} mount cannot be interrupted, so the process has at most one in progress for each mount, or for each name below an automounter.
 */
public final class Shares {
    private static final long PATIENCE_NANOS = 5_000_000_000L;
    private static final int MOST_LINKS = 40;
    private static final Pattern REMOTE = Pattern.compile(
            "nfs4?|cifs|smb3|ceph|fuse(\\..*)?|gfs2|ocfs2|gpfs|lustre|beegfs|acfs|afs|9p|virtiofs|autofs");

    /** These ask their server for the size. CephFS asks a different server, and GFS2 answers from memory. */
    private static final Pattern SIZE_SUFFICES = Pattern.compile("nfs4?|cifs|smb3");

    private static final ExecutorService THREADS = DaemonThreads.growing("libvirt-share-probe");
    private static final Map<Question, Probe> PROBES = new ConcurrentHashMap<>();

    /** @param directory the mount point or, below an automounter, the name whose lookup may begin a mount */
    record Question(MountTable.Entry mount, Path directory) {
        /** Makes calls that need the share's servers, and returns when they answer. */
        void put() {
            var unused = directory.toFile().getTotalSpace();
            if (mount.type().contains("ceph")) {
                // A client that has listed a directory answers lookups by itself. Only a metadata server knows this
                // sum.
                var unusedToo = FileCalls.getxattr(directory.toString(), "ceph.dir.rbytes", 0, 0);
            } else if (!SIZE_SUFFICES.matcher(mount.type()).matches()) {
                var unusedToo = Files.exists(directory.resolve(
                        ".liveset-probe-" + ThreadLocalRandom.current().nextLong()));
            }
        }
    }

    /** Receives each question that must be answered before a path is touched. */
    interface Asker {
        void ask(Question question) throws HangException;
    }

    private record Probe(Future<?> answer, long untilNanos) {}

    /** Thrown instead of touching a share that does not answer. */
    public static final class HangException extends IOException {
        private static final long serialVersionUID = 1L;

        HangException(Path share) {
            super("the share " + share + " does not answer");
        }
    }

    private Shares() {}

    public static boolean answers(Path path) {
        try {
            requireAnswers(List.of(path));
            return true;
        } catch (HangException e) {
            return false;
        }
    }

    /** Waits a few seconds for a share that has just stopped answering, and throws at once from then on. */
    public static void requireAnswers(Collection<Path> paths) throws HangException {
        if (!paths.isEmpty()) {
            requireAnswers(paths, mounted(), Shares::ask);
        }
    }

    static void requireAnswers(Collection<Path> paths, Map<Path, MountTable.Entry> unasked, Asker asker)
            throws HangException {
        for (Path path : paths) {
            walk(path.toAbsolutePath(), unasked, asker, MOST_LINKS);
        }
    }

    /** Returns the shares by their mount points. */
    static Map<Path, MountTable.Entry> mounted() {
        Map<Path, MountTable.Entry> shares = new HashMap<>();
        MountTable.read(Path.of("/proc/self/mountinfo")).forEach(mount -> shares.put(mount.point(), mount));
        shares.values().removeIf(mount -> !REMOTE.matcher(mount.type()).matches());
        return shares;
    }

    /** Follows links by itself, because the kernel would follow one onto a share that has not been asked. */
    private static void walk(Path path, Map<Path, MountTable.Entry> unasked, Asker asker, int links)
            throws HangException {
        Path reached = path.getRoot();
        for (int at = 0; at < path.getNameCount(); at++) {
            reached = reached.resolve(path.getName(at)).normalize();
            MountTable.Entry mount = unasked.get(reached);
            if (mount != null && !mount.type().equals("autofs")) {
                asker.ask(new Question(unasked.remove(reached), reached));
            } else if (mount != null) {
                // Each name below an automounter can be another share. One that is mounted is asked in its turn.
                Path next = at + 1 < path.getNameCount() ? reached.resolve(path.getName(at + 1)) : reached;
                if (next.equals(reached) || !unasked.containsKey(next)) {
                    asker.ask(new Question(mount, next));
                }
            }
            if (!unasked.isEmpty() && links > 0 && Files.isSymbolicLink(reached)) {
                Path rest = at + 1 < path.getNameCount() ? path.subpath(at + 1, path.getNameCount()) : Path.of("");
                walk(target(reached).resolve(rest), unasked, asker, links - 1);
                return;
            }
        }
    }

    static Path target(Path link) {
        try {
            return link.resolveSibling(Files.readSymbolicLink(link));
        } catch (IOException e) {
            return link; // It has just been removed.
        }
    }

    private static void ask(Question question) throws HangException {
        PROBES.values().removeIf(probe -> probe.answer.isDone());
        Probe probe = PROBES.computeIfAbsent(
                question, any -> new Probe(THREADS.submit(question::put), System.nanoTime() + PATIENCE_NANOS));
        try {
            probe.answer.get(probe.untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            // An error is an answer too.
        } catch (TimeoutException e) {
            throw new HangException(question.mount.point());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HangException(question.mount.point());
        }
    }
}
