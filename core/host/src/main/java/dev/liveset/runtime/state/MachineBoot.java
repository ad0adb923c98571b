package dev.liveset.runtime.state;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Identifies this machine and its current boot. A different boot id proves that all earlier processes and VMs are gone
 * (E8).
 */
public final class MachineBoot {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int UUID_DIGITS = 32;

    private MachineBoot() {}

    /**
     * Returns a number that almost certainly differs between machines, even if one has a copy of the other's disk.
     * Returns 0 if the hardware has no id.
     */
    public static int machine() {
        return number(read(Path.of("/sys/class/dmi/id/product_uuid")), firstNetworkCard());
    }

    /**
     * Computes the number from a product UUID and a MAC address, either of which may be empty. A placeholder UUID gives
     * 0, not a number based on the MAC address. Hosts drop the packets of a peer whose number changes, so an agent that
     * resumes after an upgrade must keep the same number.
     */
    public static int number(String productUuid, String card) {
        String id = (productUuid.replaceAll("[0f-]", "").isEmpty() ? card : productUuid).toLowerCase(Locale.ROOT);
        return isPlaceholder(id.replaceAll("[-:]", "")) ? 0 : id.hashCode() | 1;
    }

    /**
     * Returns whether many machines may share this id. Vendors' placeholders repeat one digit or count upwards, in
     * either byte order. The random or time-based part of a real id has neither pattern.
     */
    private static boolean isPlaceholder(String digits) {
        if (!digits.matches("[0-9a-f]+") || digits.chars().distinct().count() <= 2) {
            return true;
        }
        if (digits.length() != UUID_DIGITS) {
            return false;
        }
        return digits.endsWith("0006000700080009")
                || digits.contains("12345678")
                || digits.contains("78563412")
                || digits.contains("0102030405")
                || digits.contains("8899aabbccddeeff")
                || digits.contains("08090a0b0c")
                || digits.startsWith("4c4c4544") && digits.contains("202020") // a Dell without a service tag
                || digits.chars().distinct().count() <= 4;
    }

    /**
     * Returns a number for a host that shares its machine with other hosts, or 0 if it is unknown. The number
     * identifies the machine (or, failing that, its current boot) and the host's state directory. A copy of the
     * directory gets a different number.
     */
    public static int installation(Path stateDirectory) {
        int machine = machine();
        String place = machine == 0 ? read(BOOT_ID) : Integer.toString(machine);
        try {
            Object key = Files.readAttributes(stateDirectory, BasicFileAttributes.class)
                    .fileKey();
            return place.isEmpty() || key == null ? 0 : (place + stateDirectory.toRealPath() + key).hashCode() | 1;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Returns the machine's host name and MAC address. A clone of the machine has a different MAC address. */
    public static String name() {
        String card = firstNetworkCard();
        return "'" + read(Path.of("/proc/sys/kernel/hostname")) + "'"
                + (card.isEmpty() ? "" : " with the network card " + card);
    }

    /** Returns the lowest MAC address among the hardware network cards. */
    private static String firstNetworkCard() {
        try (Stream<Path> cards = Files.list(Path.of("/sys/class/net"))) {
            return cards.filter(card -> Files.exists(card.resolve("device")))
                    .filter(card ->
                            !Files.exists(card.resolve("device/physfn"))) // shared cards get a new address at boot
                    .map(card -> read(card.resolve("address")))
                    .filter(address -> !address.isEmpty())
                    .min(Comparator.naturalOrder())
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /**
     * Returns the kernel's boot id. Throws {@link LivesetException} if there is none; the embedder must then supply
     * one.
     */
    public static UUID id() {
        try {
            return UUID.fromString(
                    Files.readString(BOOT_ID, StandardCharsets.US_ASCII).strip());
        } catch (IOException | IllegalArgumentException e) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    "This machine has no boot id in " + BOOT_ID + "; supply one that changes with every boot.",
                    e);
        }
    }
}
