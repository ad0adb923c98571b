package dev.liveset.replay;

import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Manages the recording files in the host's state directory. The host keeps the last three files of the current
 * incarnation and of each of the two before it, so the files that explain a reset survive the reset. Restarts and
 * changes of the pool cut files short, so it also keeps as many older files as are needed to cover ten minutes.
 */
public final class RecordingFiles implements AutoCloseable {
    /** {@code lvrecord}, and the version of the format. */
    public static final long MAGIC = 0x6472_6F63_6572_766CL;

    public static final int VERSION = 3;
    public static final int HEAD_BYTES = 16;

    private static final int FILES_OF_A_LIFE = 3;
    private static final int LIVES = 3;
    private static final long MOST_BYTES = 16L << 20;
    private static final long FILE_MILLIS = 300_000;

    /** Ten minutes, and one file more, because a file's time may include a pause in which nothing was recorded. */
    private static final long KEPT_MILLIS = 3 * FILE_MILLIS;

    /** Limits for the files that are kept only to cover that time. A start that keeps failing makes one a second. */
    private static final int MOST_EXTRA_FILES = 1_000;

    private static final long MOST_EXTRA_BYTES = FILES_OF_A_LIFE * MOST_BYTES;
    private static final Pattern NAME = Pattern.compile("recording-([0-9]{1,18})-([0-9]{1,9})\\.lvr");

    /** A file, with the incarnation and file number from its name. */
    public record Named(Path path, long start, int number) {
        static final Comparator<Named> BY_TIME =
                Comparator.comparingLong(Named::start).thenComparingInt(Named::number);
    }

    private final Path directory;
    private final long start;
    private final Blocks blocks = new Blocks();
    private FileChannel file;
    /** Starts over with each file, which must replay when the earlier ones are gone. */
    private TableChanges tables;

    private long bytes;
    private boolean isForced = true;

    /** @param start the incarnation of the host */
    RecordingFiles(Path directory, long start) {
        this.directory = directory;
        this.start = start;
    }

    /** Returns all recordings in a directory, oldest first. */
    public static List<Named> in(Path directory) throws IOException {
        List<Named> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(path -> {
                Matcher name = NAME.matcher(path.getFileName().toString());
                if (name.matches()) {
                    found.add(new Named(path, Long.parseLong(name.group(1)), Integer.parseInt(name.group(2))));
                }
            });
        }
        found.sort(Named.BY_TIME);
        return found;
    }

    void write(Segment segment) throws IOException {
        if (segment.opensFile()) {
            next();
            bytes = (long) HEAD_BYTES + blocks.write(ByteBuffer.wrap(segment.opening()), file);
        }
        if (file != null && !segment.isEmpty()) {
            bytes += blocks.write(segment.content(tables), file);
        }
        isForced = false;
    }

    private void next() throws IOException {
        closeFile();
        tables = new TableChanges();
        Path path = directory.resolve("recording-" + start + "-" + firstFree() + ".lvr");
        file = PrivateFiles.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        file.write(ByteBuffer.allocate(HEAD_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(MAGIC)
                .putInt(VERSION)
                .putInt(0)
                .flip());
        forgetOld();
    }

    /** Agents of one incarnation share the file numbers, and the previous agent may still be writing its last file. */
    private int firstFree() throws IOException {
        return 1
                + in(directory).stream()
                        .filter(one -> one.start == start)
                        .mapToInt(Named::number)
                        .max()
                        .orElse(0);
    }

    private void forgetOld() throws IOException {
        List<Named> all = in(directory);
        TreeSet<Long> lives = new TreeSet<>(Comparator.reverseOrder());
        all.forEach(one -> lives.add(one.start));
        List<Long> kept = lives.stream().limit(LIVES).toList();
        long coveredMillis = 0;
        long newerMillis = 0;
        long extraBytes = 0;
        int extraFiles = 0;
        for (int i = all.size() - 1; i >= 0; i--) {
            Named one = all.get(i);
            long endMillis = one.path.toFile().lastModified();
            coveredMillis += i == all.size() - 1 ? 0 : Math.min(FILE_MILLIS, Math.abs(newerMillis - endMillis));
            newerMillis = endMillis;
            boolean isOld = i + FILES_OF_A_LIFE < all.size() && all.get(i + FILES_OF_A_LIFE).start == one.start;
            if (isOld || !kept.contains(one.start)) {
                extraBytes += one.path.toFile().length();
                if (coveredMillis >= KEPT_MILLIS || ++extraFiles > MOST_EXTRA_FILES || extraBytes > MOST_EXTRA_BYTES) {
                    Files.deleteIfExists(one.path);
                }
            }
        }
    }

    boolean isFull() {
        return bytes >= MOST_BYTES;
    }

    /** Makes everything written so far durable. */
    void force() throws IOException {
        if (file != null && !isForced) {
            isForced = true;
            file.force(false);
        }
    }

    /** Abandons the current file after a failed write. */
    void closeFile() {
        FileChannel old = file;
        file = null;
        bytes = 0;
        try {
            if (old != null) {
                old.close();
            }
        } catch (IOException e) {
            // The data that reached the disk is still readable.
        }
    }

    @Override
    public void close() {
        blocks.close();
        closeFile();
    }
}
