package dev.liveset.tools.lab;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The disk of a {@link CountingGuest}. It is served to all machines over the network, as a storage array would. */
public final class GuestDisk implements AutoCloseable {
    /** The firmware cannot determine the geometry of a smaller disk. */
    private static final int SIZE_BYTES = 1 << 20;

    private final Path image;
    private final Process server;

    public GuestDisk(Path image) throws IOException {
        this.image = image;
        byte[] content = new byte[SIZE_BYTES];
        System.arraycopy(CountingGuest.bootSector(), 0, content, 0, CountingGuest.SECTOR_BYTES);
        Files.write(image, content);
        server = new ProcessBuilder(List.of(
                        "qemu-nbd",
                        "--persistent",
                        "--shared=16",
                        "--format=raw",
                        "--socket=" + socket(),
                        image.toString()))
                .redirectErrorStream(true)
                .redirectOutput(Path.of(image + ".log").toFile())
                .start();
    }

    /** The socket on which the disk is served. */
    public Path socket() {
        return Path.of(image + ".nbd");
    }

    /** The guest's counter, which continues across reboots. */
    public int count() {
        return number(CountingGuest.SECTOR_BYTES + Integer.BYTES);
    }

    /** Which instance of the guest counted last; 0 for none. */
    public int instance() {
        return number(CountingGuest.SECTOR_BYTES);
    }

    /** Whether two instances ever ran at the same time. */
    public boolean ranTwice() {
        return number(2 * CountingGuest.SECTOR_BYTES) != 0;
    }

    /** Lets the guest switch itself off. */
    public void halt() throws IOException {
        order('H');
    }

    public void panic() throws IOException {
        order('P');
    }

    private void order(char letter) throws IOException {
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {(byte) letter}), 3L * CountingGuest.SECTOR_BYTES);
        }
    }

    private int number(long offset) {
        ByteBuffer word = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.READ)) {
            file.read(word, offset);
        } catch (IOException e) {
            throw new IllegalStateException("the disk " + image + " cannot be read", e);
        }
        return word.getInt(0);
    }

    @Override
    public void close() {
        server.destroy();
        try {
            server.waitFor(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.destroyForcibly();
    }
}
