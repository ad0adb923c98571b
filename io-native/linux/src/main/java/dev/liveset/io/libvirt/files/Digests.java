package dev.liveset.io.libvirt.files;

import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.runtime.files.SharedFile;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Sums up the content of files that may be large, in the background. Each version of a file is read once: the result
 * is kept on the local disk, so that no VM waits for it after a reboot.
 */
final class Digests {
    /** How much of a file is read. A digest begins with this word, so that all hosts read the same. */
    enum Extent {
        WHOLE,
        SAMPLES;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int BLOCK_BYTES = 64 << 10;
    private static final int SAMPLE_COUNT = 128;

    private record Job(String version, Future<String> digest, long begunNanos) {}

    private static final ExecutorService THREADS = DaemonThreads.growing("libvirt-template");
    /** The guests need the local disk too. */
    private static final Semaphore WHOLE_READS = new Semaphore(2);
    /** By the file that keeps the result. */
    private static final Map<Path, Job> JOBS = new ConcurrentHashMap<>();

    private final Path directory;

    Digests(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns empty while the file is being read.
     *
     * @param patience counts from the beginning of that reading, so that a long one delays only the first callers
     */
    Optional<String> of(Path file, Extent extent, Duration patience) throws IOException {
        Path kept = directory.resolve(HomeRecord.digest(file.toString()) + "." + extent.word());
        String version = versionOf(file);
        Job job = JOBS.compute(kept, (any, former) -> {
            if (former != null && former.version.equals(version)) {
                return former;
            } else if (former != null) {
                former.digest.cancel(true);
            }
            return new Job(version, THREADS.submit(() -> recallOrRead(file, extent, version, kept)), System.nanoTime());
        });
        try {
            long leftNanos = patience.toNanos() - (System.nanoTime() - job.begunNanos);
            return Optional.of(job.digest.get(leftNanos, TimeUnit.NANOSECONDS));
        } catch (TimeoutException | CancellationException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            JOBS.remove(kept, job);
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Leaves out the device, whose number may change with a boot, and the owner, which libvirt changes at a start. */
    private static String versionOf(Path file) throws IOException {
        Map<String, Object> found = Files.readAttributes(file, "unix:ino,size,lastModifiedTime");
        return found.get("ino") + " " + found.get("size") + " " + found.get("lastModifiedTime");
    }

    private String recallOrRead(Path file, Extent extent, String version, Path kept)
            throws IOException, InterruptedException {
        try {
            String text = Files.readString(kept);
            if (text.startsWith(version + "\n")) {
                return text.substring(version.length()).strip();
            }
        } catch (IOException e) {
            // The file has not been read yet.
        }
        String digest = extent == Extent.WHOLE ? readInTurn(file) : read(file, extent);
        try {
            PrivateFiles.createDirectories(directory);
            DurableFile.replace(kept, version + "\n" + digest + "\n");
        } catch (IOException e) {
            // This process still knows.
        }
        return digest;
    }

    private static String readInTurn(Path file) throws IOException, InterruptedException {
        WHOLE_READS.acquire();
        try {
            return read(file, Extent.WHOLE);
        } finally {
            WHOLE_READS.release();
        }
    }

    /** One checksum would miss a change in a block that carries that same checksum, as a guest's file system may. */
    private static String read(Path file, Extent extent) throws IOException {
        long size = Files.size(file);
        long step = extent == Extent.WHOLE ? BLOCK_BYTES : Math.max(BLOCK_BYTES, size / SAMPLE_COUNT);
        CRC32 one = new CRC32();
        CRC32C other = new CRC32C();
        try (SharedFile open = SharedFile.open(file)) {
            for (long offset = 0; offset < size; offset += step) {
                ByteBuffer block = open.read(offset, BLOCK_BYTES);
                one.update(block);
                other.update(block.rewind());
            }
        }
        return String.format(Locale.ROOT, "%s %d %08x%08x", extent.word(), size, one.getValue(), other.getValue());
    }
}
