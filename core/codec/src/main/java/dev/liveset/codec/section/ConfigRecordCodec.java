package dev.liveset.codec.section;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.statefile.sections.ConfigRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Encodes the configuration record ({@link ConfigRecord}) that follows the trailer of a host section, in little-endian
 * order. It is all zeros while the pool has its first configuration and no change is proposed.
 *
 * <pre>
 *   0       4        8                 16          24       28             60     64
 *  +-------+--------+-----------------+-----------+--------+--------------+------+ - - - - - - - - - +
 *  | magic | length | running edition | proposal  | CRC32C | HMAC-SHA-256 | zero | content, deflated |
 *  +-------+--------+-----------------+-----------+--------+--------------+------+ - - - - - - - - - +
 * </pre>
 *
 * <p>The content is the text of the held configuration. The next configuration, a refusal or the previous configuration
 * may follow it. Older releases read the last two as "no next configuration".
 */
public final class ConfigRecordCodec {
    /** The record's offset in a host section. */
    public static final int AT = HostSectionLayout.TRAILER + TrailerLayout.BYTES;

    private static final int MAGIC_VALUE = 'l' | 'v' << 8 | 's' << 16 | 'c' << 24;
    private static final int MAGIC = 0;
    private static final int LENGTH = 4;
    private static final int RUNNING = 8;
    private static final int PROPOSAL = 16;
    private static final int CRC = 24;
    private static final int CONTENT = 64;
    private static final int MOST_BYTES = GlobalSectionLayout.SECTION_BYTES - AT - CONTENT;
    private static final int MOST_TEXT_BYTES = 64 << 10;
    /** The text is rarely more than this many times as long as its deflated form. */
    private static final int USUAL_GAIN = 8;

    private static final String AND_NEXT = "\nnext\n";
    private static final String BEFORE = "before\n";
    private static final Pattern REFUSED = Pattern.compile("refused\t([0-9]{1,18})\t(.*)", Pattern.DOTALL);
    private static final int MOST_REASON_CHARS = 500;
    private static final int MOST_CONFIGS = 4;

    private final Seal seal;
    /** The last content and the configurations decoded from it. The hosts of a pool mostly write the same content. */
    private byte[] lastContent;

    private PoolConfig held;
    private PoolConfig next;
    private ConfigRecord.Refusal refusal;
    private PoolConfig before;
    /** The recent configurations by their text. During a change, the records differ but have these in common. */
    private final Map<String, PoolConfig> configs = new HashMap<>();

    public ConfigRecordCodec(Seal seal) {
        this.seal = seal;
    }

    /** Returns a checksum that changes with the section's configuration record, or 0 if there is no record. */
    public static int mark(CheckedMemory memory, int section) {
        return memory.getInt(section, AT + MAGIC) == MAGIC_VALUE ? memory.getInt(section, AT + CRC) | 1 : 0;
    }

    /** Returns the edition that the section's writer runs, without verifying the record. */
    public static long running(CheckedMemory memory, int section) {
        return mark(memory, section) == 0 ? 0 : memory.getLong(section + AT + RUNNING);
    }

    /** Writes the record. Throws {@link LivesetException} if it does not fit in the section. */
    public void encode(ConfigRecord word, CheckedMemory memory, int section) {
        int at = section + AT;
        memory.zero(at, CONTENT + MOST_BYTES);
        if (word == null) {
            return;
        }
        byte[] content = content(word);
        memory.putInt(at + MAGIC, MAGIC_VALUE);
        memory.putInt(at + LENGTH, content.length);
        memory.putLong(at + RUNNING, word.running());
        memory.putLong(at + PROPOSAL, word.proposal());
        memory.putBytes(at + CONTENT, content, 0, content.length);
        seal.put(memory, at, at + CRC, at + CONTENT, content.length);
    }

    /** Throws {@link LivesetException} if a record that proposes this change does not fit in a section. */
    public static void requireRoom(PoolConfig held, PoolConfig next) {
        String text = PoolConfigText.of(held) + AND_NEXT + PoolConfigText.of(next);
        // Deflating adds a few bytes at worst, so a short text needs no trial.
        if (text.getBytes(StandardCharsets.UTF_8).length > MOST_BYTES / 2 && deflate(text) == null) {
            throw tooLong();
        }
    }

    private static LivesetException tooLong() {
        return new LivesetException(
                LivesetException.Code.INVALID_CONFIG,
                "The names and addresses of the hosts are too long for the statefile; shorten the names.");
    }

    /** Returns the record's deflated content. Throws {@link LivesetException} if it does not fit in a section. */
    public static byte[] content(ConfigRecord word) {
        String held = PoolConfigText.of(word.held());
        String rest = rest(word);
        byte[] content = deflate(rest == null ? held : held + AND_NEXT + rest);
        if (content == null && word.next() == null) {
            content = deflate(held); // The refusal's reason and the previous configuration are optional, so drop them.
        }
        if (content == null) {
            throw tooLong();
        }
        return content;
    }

    private static String rest(ConfigRecord word) {
        if (word.next() != null) {
            return PoolConfigText.of(word.next());
        }
        if (word.refusal() != null) {
            String reason = word.refusal().reason();
            return "refused\t" + word.refusal().edition() + "\t"
                    + reason.substring(0, Math.min(reason.length(), MOST_REASON_CHARS));
        }
        return word.before() == null ? null : BEFORE + PoolConfigText.of(word.before());
    }

    /** Returns null if the result does not fit in a section, or a reader would cut the text off. */
    private static byte[] deflate(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MOST_TEXT_BYTES) {
            return null;
        }
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        try {
            deflater.setInput(bytes);
            deflater.finish();
            byte[] content = new byte[MOST_BYTES + 1];
            int length = deflater.deflate(content);
            return length > MOST_BYTES ? null : Arrays.copyOf(content, length);
        } finally {
            deflater.end();
        }
    }

    /** Decodes the section's configuration record. Returns null if it is missing, damaged, forged or unreadable. */
    public ConfigRecord decode(CheckedMemory memory, int section) {
        int at = section + AT;
        int length = memory.getInt(at + LENGTH);
        if (memory.getInt(at + MAGIC) != MAGIC_VALUE
                || length < 1
                || length > MOST_BYTES
                || seal.check(memory, at, at + CRC, at + CONTENT, length) != Seal.Verdict.AUTHENTIC) {
            return null;
        }
        byte[] content = new byte[length];
        memory.getBytes(at + CONTENT, content, 0, length);
        if (!Arrays.equals(content, lastContent)) {
            String text = inflate(content);
            int end = text.indexOf(AND_NEXT);
            held = config(end < 0 ? text : text.substring(0, end));
            String rest = end < 0 ? "" : text.substring(end + AND_NEXT.length());
            Matcher refused = REFUSED.matcher(rest);
            refusal = refused.matches()
                    ? new ConfigRecord.Refusal(Long.parseLong(refused.group(1)), refused.group(2))
                    : null;
            before = rest.startsWith(BEFORE) ? config(rest.substring(BEFORE.length())) : null;
            next = rest.isEmpty() || refusal != null || before != null ? null : config(rest);
            lastContent = content;
        }
        return held == null
                ? null
                : new ConfigRecord(
                        memory.getLong(at + RUNNING), held, next, memory.getLong(at + PROPOSAL), refusal, before);
    }

    private PoolConfig config(String text) {
        if (configs.size() > MOST_CONFIGS) {
            configs.clear();
        }
        return configs.computeIfAbsent(text, PoolConfigText::read);
    }

    private static String inflate(byte[] content) {
        Inflater inflater = new Inflater(true);
        try {
            inflater.setInput(content);
            byte[] text = new byte[Math.min(USUAL_GAIN * content.length, MOST_TEXT_BYTES)];
            int length = inflater.inflate(text);
            if (length == text.length) {
                text = Arrays.copyOf(text, MOST_TEXT_BYTES);
                length += inflater.inflate(text, length, text.length - length);
            }
            return new String(text, 0, length, StandardCharsets.UTF_8);
        } catch (DataFormatException e) {
            return "";
        } finally {
            inflater.end();
        }
    }
}
