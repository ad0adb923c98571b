package dev.liveset.codec.bytes;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Computes and verifies the seal of a record in memory: a CRC32C and, if the pool has a key, an HMAC. A record is
 * <em>signed</em> only if it has an HMAC. {@code PoolKeys} defines which key signs and which keys are accepted. HMACs
 * are compared in constant time by {@link MessageDigest#isEqual}.
 */
public final class Seal {
    /** What the CRC and HMAC of a record prove. */
    public enum Verdict {
        AUTHENTIC,
        CORRUPT,
        FORGED
    }

    /** The CRC32C of any bytes that end with their own CRC32C. Checking for it saves reading and comparing that field. */
    private static final int RESIDUE = 0x48674bc7;

    /** Null if records are written without an HMAC. */
    private final HmacSha256 signing;

    private final HmacSha256[] codes;
    private final boolean acceptsUnsigned;
    private final byte[] found = new byte[HmacSha256.BYTES];

    /** @param keys the signing key first; null stands for no key */
    public Seal(HmacSha256[] keys) {
        signing = keys[0];
        codes = Arrays.stream(keys).filter(Objects::nonNull).toArray(HmacSha256[]::new);
        acceptsUnsigned = codes.length < keys.length;
    }

    /**
     * Writes the CRC and HMAC. The CRC covers the bytes from {@code begin} to {@code crcOffset}, and the tail. The HMAC
     * covers the same bytes and the CRC.
     *
     * @param tail the start of the rest of the record, after the HMAC
     * @param tailLength 0 if the record ends with the HMAC
     */
    public void put(CheckedMemory memory, int begin, int crcOffset, int tail, int tailLength) {
        memory.putInt(crcOffset, crc(memory, begin, crcOffset, tail, tailLength));
        int hmacOffset = crcOffset + Integer.BYTES;
        if (signing == null) {
            for (int at = 0; at < HmacSha256.BYTES; at += Long.BYTES) { // A constant count unrolls.
                memory.putLong(hmacOffset + at, 0);
            }
        } else {
            byte[] code = code(signing, memory, begin, hmacOffset, tail, tailLength);
            memory.putBytes(hmacOffset, code, 0, HmacSha256.BYTES);
        }
    }

    /**
     * Verifies the HMAC if there is a key, and the CRC otherwise. If the HMAC is invalid, the CRC distinguishes damage
     * from forgery.
     */
    public Verdict check(CheckedMemory memory, int begin, int crcOffset, int tail, int tailLength) {
        if (codes.length > 0 && isAuthentic(memory, begin, crcOffset + Integer.BYTES, tail, tailLength)) {
            return Verdict.AUTHENTIC;
        }
        if (!isIntact(memory, begin, crcOffset, tail, tailLength)) {
            return Verdict.CORRUPT;
        }
        return acceptsUnsigned ? Verdict.AUTHENTIC : Verdict.FORGED;
    }

    private static boolean isIntact(CheckedMemory memory, int begin, int crcOffset, int tail, int tailLength) {
        if (tailLength == 0) {
            return memory.crcOf(begin, crcOffset + Integer.BYTES - begin).crc() == RESIDUE;
        }
        return memory.getInt(crcOffset) == crc(memory, begin, crcOffset, tail, tailLength);
    }

    private boolean isAuthentic(CheckedMemory memory, int begin, int hmacOffset, int tail, int tailLength) {
        memory.getBytes(hmacOffset, found, 0, HmacSha256.BYTES);
        for (HmacSha256 accepted : codes) {
            if (MessageDigest.isEqual(code(accepted, memory, begin, hmacOffset, tail, tailLength), found)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether this authentic record is signed with the current key. Always true without a signing key, because nothing
     * needs to be signed again.
     */
    public boolean isCurrent(CheckedMemory memory, int begin, int crcOffset, int tail, int tailLength) {
        if (signing == null) {
            return true;
        }
        int hmacOffset = crcOffset + Integer.BYTES;
        memory.getBytes(hmacOffset, found, 0, HmacSha256.BYTES);
        return MessageDigest.isEqual(code(signing, memory, begin, hmacOffset, tail, tailLength), found);
    }

    /** Adds the seal's fields to a dump, with the given prefix on their names. */
    public static void addFields(CheckedMemory memory, int crcOffset, String prefix, Map<String, Object> fields) {
        fields.put(prefix + "crc", String.format(Locale.ROOT, "0x%08x", memory.getInt(crcOffset)));
        fields.put(prefix + "signed", isSigned(memory, crcOffset) ? "yes" : "no");
    }

    /** Returns whether the record has an HMAC, whichever key has made it. */
    public static boolean isSigned(CheckedMemory memory, int crcOffset) {
        int written = 0;
        for (int at = 0; at < HmacSha256.BYTES; at++) {
            written += memory.getByte(crcOffset + Integer.BYTES + at) == 0 ? 0 : 1;
        }
        // No CRC covers these bytes, so a few nonzero bytes indicate damage, not an HMAC.
        return written > HmacSha256.BYTES / 2;
    }

    private static int crc(CheckedMemory memory, int begin, int crcOffset, int tail, int tailLength) {
        memory.crcOf(begin, crcOffset - begin);
        if (tailLength > 0) {
            memory.crcAnd(tail, tailLength);
        }
        return memory.crc();
    }

    private static byte[] code(
            HmacSha256 hmac, CheckedMemory memory, int begin, int hmacOffset, int tail, int tailLength) {
        hmac.begin();
        ByteBuffer head = memory.buffer(begin, hmacOffset - begin);
        hmac.update(head);
        if (tailLength > 0) {
            hmac.update(memory.buffer(tail, tailLength));
        }
        return hmac.end();
    }
}
