package dev.liveset.io.nfs;

import dev.liveset.runtime.files.AtomicFiles;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.runtime.files.SharedFile;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Publishes one of this host's {@linkplain NfsClient NFS clients} in a file that is named after its incarnation, and keeps
 * that file locked. The server drops that lock as soon as the machine mounts again after a boot. So while the lock of a
 * reset incarnation lasts, the server knows no newer boot under that name.
 */
final class BootWitness implements AutoCloseable {
    /** The lock may be lost if the server was out of reach for a whole lease. */
    static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * A process cannot exit while it has a lock on a share that hangs, and the next one could then not take the watchdog
     * over. So a child holds the lock, until its input is closed.
     */
    private static final String HOLD = "exec 3>>\"$0\" && flock -w 10 3 && read -r line";

    /**
     * Private, and set-group-ID. The child cannot decline a write delegation, which would keep a survivor from opening the
     * file. But Linux's server gives none for a file with that bit.
     */
    private static final int MODE = 02600;

    private static final int LONGEST_TEXT = 1_024;
    private static final int FIRST_SIGNAL_STATUS = 128;

    private record Held(Path file, NfsClient client, Process holder) {}

    private final Path root;
    private final Path directory;
    private final String ending;
    private final String hold;
    private final Consumer<String> warnings;

    private Optional<String> published = Optional.empty();
    private long checkedNanos;
    private boolean hasWarned;
    private volatile Held held;
    private volatile boolean isClosed;

    /**
     * @param root the directory that holds {@code proc}, {@code sys} and {@code etc}
     * @param directory is made if it is missing; nothing happens unless its parent is on NFS 4
     * @param ending follows the incarnation in the file's name; empty, or a hyphen and more
     */
    BootWitness(Path root, Path directory, String ending, Consumer<String> warnings) {
        this(root, directory, ending, warnings, HOLD);
    }

    /** @param hold the shell command that locks the file {@code $0} */
    BootWitness(Path root, Path directory, String ending, Consumer<String> warnings, String hold) {
        this.hold = hold;
        this.root = root;
        this.directory = directory;
        this.ending = ending;
        this.warnings = warnings;
    }

    /** Returns whether a holder would find a {@code flock} that knows its option. BusyBox's does not. Nothing is locked. */
    static boolean hasProgram(Map<String, String> environment) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", "flock -w 10 -u 0 </dev/null")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        shell.environment().putAll(environment);
        return shell.start().onExit().join().exitValue() == 0;
    }

    static boolean isOf(String incarnation, Path file) {
        String name = file.getFileName().toString();
        return name.equals(incarnation) || name.startsWith(incarnation + "-");
    }

    static String text(SharedFile witness) throws IOException {
        return StandardCharsets.ISO_8859_1.decode(witness.read(0, LONGEST_TEXT)).toString();
    }

    /** Returns the client that has been published. */
    Optional<NfsClient> client() {
        return Optional.ofNullable(held).map(Held::client);
    }

    /** Blocks while the share hangs. One thread at a time may call this. */
    void update(Optional<String> incarnation, long nowNanos) {
        boolean isSame = incarnation.equals(published);
        if (isSame && nowNanos - checkedNanos < CHECK_NANOS) {
            return;
        }
        published = incarnation;
        checkedNanos = nowNanos;
        if (isSame && isStillLocked()) {
            hasWarned = false;
            return;
        }
        unlockable().ifPresent(file -> warnOnce("the program flock of util-linux is missing, or cannot lock " + file));
        unlock();
        Optional<NfsClient> client = incarnation.flatMap(any -> ownClient());
        try {
            if (client.isPresent()) {
                publish(incarnation.get(), client.get());
            }
        } catch (IOException e) {
            warnOnce(directory + " cannot be written: " + IoReason.of(e));
        }
    }

    private void warnOnce(String cause) {
        if (!hasWarned) {
            warnings.accept("If this host fails, its VMs must wait until its NFS lease ends, because " + cause + ".");
        }
        hasWarned = true;
    }

    /** Returns the witness whose holder has ended by itself. One that a signal has ended is simply replaced. */
    private Optional<Path> unlockable() {
        return Optional.ofNullable(held)
                .filter(now -> !now.holder.isAlive() && now.holder.exitValue() < FIRST_SIGNAL_STATUS)
                .map(Held::file);
    }

    private boolean isStillLocked() {
        Held now = held;
        if (now == null) {
            return false;
        }
        try (SharedFile file = SharedFile.open(now.file)) {
            return file.isLocked();
        } catch (IOException e) {
            return false;
        }
    }

    private Optional<NfsClient> ownClient() {
        try {
            return NfsClient.at(root, directory.getParent().toRealPath());
        } catch (IOException e) {
            return Optional.empty(); // It may be mounted by the next check.
        }
    }

    private void publish(String incarnation, NfsClient client) throws IOException {
        PrivateFiles.createDirectories(directory);
        removeEarlierBoots(incarnation);
        // A new file, because the previous process's child may still hold the old one.
        Path file = directory.resolve(incarnation + ending);
        byte[] text = client.text().getBytes(StandardCharsets.ISO_8859_1);
        AtomicFiles.publish(
                file, draft -> Files.setAttribute(SharedFile.write(draft, text), "unix:mode", MODE), draft -> {});
        Process holder = new ProcessBuilder("/bin/sh", "-c", hold, file.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        held = new Held(file, client, holder);
        if (isClosed) {
            unlock();
        }
    }

    private void removeEarlierBoots(String incarnation) throws IOException {
        try (DirectoryStream<Path> own = Files.newDirectoryStream(directory, hostOf(incarnation) + "*")) {
            for (Path file : own) {
                if (!isOf(incarnation, file)) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /** Returns how the names of all witnesses of this incarnation's host begin. */
    static String hostOf(String incarnation) {
        return incarnation.substring(0, incarnation.indexOf('.') + 1);
    }

    private void unlock() {
        Held former = held;
        held = null;
        if (former != null) {
            former.holder.destroy();
        }
    }

    /** Does not block, and may be called on any thread. */
    @Override
    public void close() {
        isClosed = true;
        unlock();
    }
}
