package dev.liveset.replay;

import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.moves.MobilityNote;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Replaces VM names, and text about VMs, with pseudonyms. Equal texts get the same pseudonym for as long as one agent
 * runs. The text cannot be guessed from its pseudonym, because the hash uses a secret that is never stored.
 */
final class Pseudonyms {
    private static final int SECRET_BYTES = 16;
    private static final int MARK_BYTES = 6;

    /** More than the VMs of the largest pool, whose names would otherwise be hashed again for every table. */
    private static final int MOST_KNOWN = 100_000;

    private final byte[] secret = new byte[SECRET_BYTES];
    private final Map<String, String> marks = new HashMap<>();
    private final MessageDigest digest;

    Pseudonyms() {
        new SecureRandom().nextBytes(secret);
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the pseudonym for a text. A blank text is returned unchanged. */
    synchronized String cover(String text) {
        if (text.isBlank()) {
            return text;
        }
        if (marks.size() >= MOST_KNOWN) {
            marks.clear();
        }
        return marks.computeIfAbsent(text, this::mark);
    }

    /** Hides the hypervisor's texts in attributes or a note. The size stays the same, since it decides what fits. */
    String coverNotes(String text) {
        return MobilityNote.replaceTexts(text, words -> {
            int size = words.getBytes(StandardCharsets.UTF_8).length;
            return (cover(words) + ".".repeat(size)).substring(0, size);
        });
    }

    private String mark(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update(secret);
        String mark = "~" + HexFormat.of().formatHex(Arrays.copyOf(digest.digest(bytes), MARK_BYTES));
        // The pseudonym of a name that is too long must also be too long.
        return bytes.length > VmSpec.MAX_NAME_BYTES ? mark + ".".repeat(VmSpec.MAX_NAME_BYTES) : mark;
    }
}
