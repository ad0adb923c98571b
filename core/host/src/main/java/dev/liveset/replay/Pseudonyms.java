package dev.liveset.replay;

import dev.liveset.failover.search.LabelMap;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.moves.MobilityNote;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Replaces VM names, and text about VMs, with pseudonyms. Equal texts get the same pseudonym for as long as one agent
 * runs. The text cannot be guessed from its pseudonym, because the hash uses a secret that is never stored.
 */
final class Pseudonyms {
    private static final int SECRET_BYTES = 16;
    private static final int MARK_BYTES = 6;
    private static final int SHORTEST_COVERED = 3;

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

    /**
     * Hides the values in a list of labels. Each keeps its size, and equal ones stay equal, so that a replay finds the same
     * hosts and the same room. The shortest values stay, because their pseudonyms would collide.
     */
    synchronized String coverLabels(String list) {
        StringJoiner covered = new StringJoiner(LabelMap.SEPARATOR);
        for (String pair : list.split(LabelMap.SEPARATOR, -1)) {
            int begin = pair.indexOf('=') + 1;
            byte[] value = pair.substring(begin).getBytes(StandardCharsets.UTF_8);
            if (begin == 0 || value.length < SHORTEST_COVERED) {
                covered.add(pair);
            } else {
                digest.update(secret);
                String mark = Base64.getEncoder().encodeToString(Arrays.copyOf(digest.digest(value), MARK_BYTES));
                covered.add(pair.substring(0, begin) + (mark + ".".repeat(value.length)).substring(0, value.length));
            }
        }
        return covered.toString();
    }

    private String mark(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        digest.update(secret);
        String mark = "~" + HexFormat.of().formatHex(Arrays.copyOf(digest.digest(bytes), MARK_BYTES));
        // The pseudonym of a name that is too long must also be too long.
        return bytes.length > VmSpec.MAX_NAME_BYTES ? mark + ".".repeat(VmSpec.MAX_NAME_BYTES) : mark;
    }
}
