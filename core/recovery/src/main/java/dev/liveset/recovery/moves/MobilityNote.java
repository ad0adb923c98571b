package dev.liveset.recovery.moves;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The note in which the master keeps what a VM's host has reported as its {@link VmMobility} (FORMATS.md, "Attributes"). */
public final class MobilityNote {
    public static final String KEY = "mobility";

    private static final int BUSY_BYTES = 64;
    private static final int OBSTACLE_BYTES = 128;
    private static final String CUT = "...";

    /** A note by itself, or among attributes. The groups are its two texts. */
    private static final Pattern NOTE =
            Pattern.compile("(?:^|(?<![^ ])" + KEY + "=)[0-9]+:[^ ,:]+:[^ ,:]+,([^ ,]*),([^ ]*)");

    private MobilityNote() {}

    /** Returns the text of the note, which is empty if nothing holds the VM. It is valid under this permit only. */
    public static String format(Permit permit, VmMobility mobility) {
        String busy = encode(mobility.busyWith(), BUSY_BYTES);
        String obstacle = encode(mobility.obstacle(), OBSTACLE_BYTES);
        return busy.isEmpty() && obstacle.isEmpty()
                ? ""
                : Moves.note(permit.host(), permit) + "," + busy + "," + obstacle;
    }

    /** Reads the note of a stored record, for the run under this permit. */
    public static VmMobility of(VmRecord vm, Permit permit) {
        return parse(vm.attributes().get(KEY), permit);
    }

    public static VmMobility parse(String note, Permit permit) {
        if (note.isEmpty() || permit == null) {
            return VmMobility.FREE;
        }
        String[] parts = note.split(",", -1);
        return parts.length >= 3 && parts[0].equals(Moves.note(permit.host(), permit))
                ? new VmMobility(decode(parts[1]), decode(parts[2]))
                : VmMobility.FREE;
    }

    /** Replaces the hypervisor's texts in a note, or in attributes that have one. Returns any other text unchanged. */
    public static String replaceTexts(String text, UnaryOperator<String> replace) {
        if (text.indexOf(',') < 0) {
            return text;
        }
        Matcher note = NOTE.matcher(text);
        return note.find()
                ? text.substring(0, note.start(1)) + replace.apply(note.group(1)) + "," + replace.apply(note.group(2))
                        + text.substring(note.end())
                : text;
    }

    private static String encode(String words, int mostBytes) {
        StringBuilder text = new StringBuilder();
        int bytes = 0;
        for (int point : words.strip().replaceFirst("\\.$", "").codePoints().toArray()) {
            String next = switch (point) {
                case '%' -> "%25";
                case '+' -> "%2B";
                case ',' -> "%2C";
                default ->
                    Character.isWhitespace(point) || Character.isISOControl(point) ? "+" : Character.toString(point);
            };
            byte[] stored = next.getBytes(StandardCharsets.UTF_8);
            bytes += stored.length;
            if (bytes > mostBytes) {
                return text + CUT;
            }
            text.append(new String(stored, StandardCharsets.UTF_8)); // Half of a surrogate pair cannot be stored.
        }
        return text.toString();
    }

    private static String decode(String text) {
        return text.replace("+", " ").replace("%2C", ",").replace("%2B", "+").replace("%25", "%");
    }
}
