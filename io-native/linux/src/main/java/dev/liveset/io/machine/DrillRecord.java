package dev.liveset.io.machine;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The stored progress and result of a fire drill. It is a single sector of text, in a file or at the start of a device,
 * so one write replaces all of it.
 *
 * @param state how far the drill has got
 * @param identity the driver's name for the device
 * @param timeoutSeconds the timeout that the device was set to
 * @param delayMillis how long after the last feed the machine was last seen alive
 * @param bootId the ID of the boot in which the drill ran
 * @param detail why the drill passed or failed
 * @param module the driver's kernel module; empty if it is unknown or built in
 */
public record DrillRecord(
        State state,
        String identity,
        int timeoutSeconds,
        long delayMillis,
        String bootId,
        String detail,
        String module) {
    public enum State {
        /** The drill is feeding the device, to check that this keeps it from firing. */
        FEEDING,
        /** The drill has stopped feeding the device. */
        STARVING,
        /** The device reset the machine. */
        PASSED,
        /** The device did not reset the machine. */
        FAILED
    }

    public static final int SIZE_BYTES = 512;

    private static final String HEADER = "liveset-fire-drill 1";
    private static final Set<String> KEYS = Set.of("state", "driver", "timeout-s", "delay-ms", "boot", "detail");

    /** Earlier releases reject a key that they do not know, but skip a line without a space. */
    public static final String MODULE = "module=";

    public DrillRecord(
            State state, String identity, int timeoutSeconds, long delayMillis, String bootId, String detail) {
        this(state, identity, timeoutSeconds, delayMillis, bootId, detail, WatchdogDriver.byIdentity(identity));
    }

    public DrillRecord withModule(String name) {
        return name.matches("\\w[\\w-]{0,59}")
                ? new DrillRecord(state, identity, timeoutSeconds, delayMillis, bootId, detail, name)
                : this;
    }

    public DrillRecord alive(long millisSinceFeed) {
        return new DrillRecord(State.STARVING, identity, timeoutSeconds, millisSinceFeed, bootId, detail, module);
    }

    public DrillRecord ended(State end, String why) {
        return new DrillRecord(end, identity, timeoutSeconds, delayMillis, bootId, why, module);
    }

    /** How long after its timeout the device fired; 0 if it was on time. */
    public long lateMillis() {
        return Math.max(0, delayMillis - timeoutSeconds * 1_000L);
    }

    /** Replaces the record in the file. The new record is durable on return. */
    public void store(Path file) {
        byte[] text = text().getBytes(StandardCharsets.UTF_8);
        ByteBuffer sector = ByteBuffer.allocate(SIZE_BYTES);
        sector.put(text, 0, Math.min(text.length, SIZE_BYTES));
        while (sector.hasRemaining()) {
            sector.put((byte) '\n');
        }
        sector.flip();
        try (FileChannel channel = create(file)) {
            long at = 0;
            while (sector.hasRemaining()) {
                at += channel.write(sector, at);
            }
            channel.force(true);
        } catch (IOException e) {
            throw new LivesetException(
                    Code.WATCHDOG_ERROR,
                    "The fire drill's record " + file + " cannot be written: " + IoReason.of(e) + ".",
                    e);
        }
    }

    /** The drill is usually the first thing that a new host runs, so its directory may be missing. */
    private static FileChannel create(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            PrivateFiles.createDirectories(directory);
        }
        return PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    private String text() {
        return HEADER + "\nstate " + state + "\ndriver " + line(identity) + "\ntimeout-s " + timeoutSeconds
                + "\ndelay-ms " + delayMillis + "\nboot " + bootId + "\ndetail " + line(detail) + "\n"
                + (module.isEmpty() ? "" : MODULE + module + "\n");
    }

    private static String line(String text) {
        String oneLine = text.replaceAll("[^\\x20-\\x7e]", " ");
        return oneLine.substring(0, Math.min(oneLine.length(), 120));
    }

    /**
     * Reads the record, or returns empty if none was ever written. Throws {@link LivesetException} if the file contains
     * something else.
     */
    public static Optional<DrillRecord> load(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        ByteBuffer sector = ByteBuffer.allocate(SIZE_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (sector.hasRemaining() && channel.read(sector) > 0) {
                // Keep reading until the sector is full or the file ends.
            }
        } catch (IOException e) {
            throw new LivesetException(
                    Code.WATCHDOG_ERROR,
                    "The fire drill's record " + file + " cannot be read: " + IoReason.of(e) + ".",
                    e);
        }
        String text = new String(sector.array(), 0, sector.position(), StandardCharsets.UTF_8);
        return text.chars().allMatch(c -> c == 0) ? Optional.empty() : Optional.of(parse(file, text));
    }

    private static DrillRecord parse(Path file, String text) {
        Map<String, String> values = new LinkedHashMap<>();
        String[] lines = text.split("\n", -1);
        if (!lines[0].equals(HEADER)) {
            throw wrong(file, "its first line is not '" + HEADER + "'");
        }
        String module = "";
        for (int i = 1; i < lines.length; i++) {
            int blank = lines[i].indexOf(' ');
            if (blank > 0) {
                values.put(lines[i].substring(0, blank), lines[i].substring(blank + 1));
            } else if (lines[i].startsWith(MODULE)) {
                module = lines[i].substring(MODULE.length());
            }
        }
        if (!values.keySet().equals(KEYS)) {
            throw wrong(file, "it has the lines " + values.keySet() + " in place of " + KEYS);
        }
        try {
            return new DrillRecord(
                            State.valueOf(values.get("state")),
                            values.get("driver"),
                            Integer.parseInt(values.get("timeout-s")),
                            Long.parseLong(values.get("delay-ms")),
                            UUID.fromString(values.get("boot")).toString(),
                            values.get("detail"))
                    .withModule(module);
        } catch (IllegalArgumentException e) {
            throw wrong(file, e.getMessage());
        }
    }

    private static LivesetException wrong(Path file, String why) {
        return new LivesetException(
                Code.WATCHDOG_ERROR,
                "The file " + file + " is not the record of a fire drill: " + why
                        + "; name another file, or run the drill.");
    }
}
