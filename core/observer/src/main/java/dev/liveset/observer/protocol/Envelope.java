package dev.liveset.observer.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Frames and signs the datagrams of one pool (FORMATS.md, <i>Observer messages</i>). Not thread-safe.
 *
 * <pre>
 * 0       4         8             24        end - 64     end - 32
 * | magic | version | pool digest | content | first HMAC | second HMAC |
 * </pre>
 *
 * <p>The sender signs with each of its keys, and one valid HMAC is enough. Both sides therefore understand each other
 * as long as they have a key in common, whichever stage of a key change they are in.
 */
final class Envelope {
    /** The length of every question, and the limit for an answer. It fits the smallest MTU of IPv6. */
    static final int BYTES = 1200;

    /** {@code lvsq} */
    static final int QUESTION = 0x7173766c;

    /** {@code lvsf} */
    static final int ANSWER = 0x6673766c;

    private static final int VERSION = 1;
    private static final int POOL_BYTES = 16;
    private static final int HEADER_BYTES = 2 * Integer.BYTES + POOL_BYTES;
    private static final int MAX_KEYS = 2;
    private static final int MIN_KEY_BYTES = 16;
    private static final int HMAC_BYTES = 32;
    private static final int SEAL_BYTES = MAX_KEYS * HMAC_BYTES;
    private static final String HMAC = "HmacSHA256";

    private final byte[] pool;
    private final List<Mac> macs = new ArrayList<>();

    /** A publicly known key takes the place of a missing or empty one. It detects damage, but not forgery. */
    Envelope(String poolName, List<byte[]> keys) {
        if (keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("Give one key, or two during a key change, not " + keys.size() + ".");
        }
        try {
            byte[] name = poolName.getBytes(StandardCharsets.UTF_8);
            pool = Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(name), POOL_BYTES);
            for (byte[] given : keys.isEmpty() ? List.of(new byte[0]) : keys) {
                byte[] key = given.length == 0 ? new byte[MIN_KEY_BYTES] : given;
                if (key.length < MIN_KEY_BYTES) {
                    throw new IllegalArgumentException("A pool key has at least " + MIN_KEY_BYTES
                            + " bytes, but this one has " + key.length + ".");
                }
                Mac mac = Mac.getInstance(HMAC);
                mac.init(new SecretKeySpec(key, HMAC));
                macs.add(mac);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + HMAC, e);
        }
    }

    /** Returns a buffer that is positioned at the content, and has as much room as the content may take. */
    ByteBuffer begin(int magic) {
        ByteBuffer datagram = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return datagram.putInt(magic).putInt(VERSION).put(pool).limit(BYTES - SEAL_BYTES);
    }

    /** Signs a buffer from {@link #begin} up to its position, and returns it ready to send. */
    ByteBuffer seal(ByteBuffer datagram) {
        int length = datagram.position();
        datagram.limit(length + SEAL_BYTES);
        for (Mac mac : macs) {
            mac.update(datagram.duplicate().position(0).limit(length));
            datagram.put(mac.doFinal());
        }
        return datagram.position(0);
    }

    /** Returns the content, or null unless the datagram has this magic, is for this pool and is authentic. */
    ByteBuffer open(int magic, ByteBuffer datagram) {
        int length = datagram.remaining() - SEAL_BYTES;
        if (length < HEADER_BYTES || datagram.remaining() > BYTES) {
            return null;
        }
        byte[] bytes = new byte[datagram.remaining()];
        datagram.duplicate().get(bytes);
        ByteBuffer content = ByteBuffer.wrap(bytes, 0, length).order(ByteOrder.LITTLE_ENDIAN);
        boolean isOurs = content.getInt() == magic
                && content.getInt() == VERSION
                && Arrays.equals(bytes, content.position(), HEADER_BYTES, pool, 0, POOL_BYTES);
        return isOurs && isAuthentic(bytes, length) ? content.position(HEADER_BYTES) : null;
    }

    private boolean isAuthentic(byte[] bytes, int length) {
        for (Mac mac : macs) {
            mac.update(bytes, 0, length);
            byte[] expected = mac.doFinal();
            for (int at = length; at < bytes.length; at += HMAC_BYTES) {
                if (MessageDigest.isEqual(expected, Arrays.copyOfRange(bytes, at, at + HMAC_BYTES))) {
                    return true;
                }
            }
        }
        return false;
    }
}
