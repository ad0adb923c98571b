package dev.liveset.codec.formats;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Seals and opens the datagrams in which hosts copy their journal. Not thread-safe.
 *
 * <pre>
 *   0       4         8            24     28   32    36     68
 *  +-------+---------+------------+------+----+-----+------+- - - - -+
 *  | magic | version | generation | from | to | CRC | HMAC | content |
 *  +-------+---------+------------+------+----+-----+------+- - - - -+
 * </pre>
 */
public final class JournalCodec {
    private static final int MAGIC_VALUE = 'l' | 'v' << 8 | 's' << 16 | 'j' << 24;
    private static final int VERSION_VALUE = 1;
    private static final int VERSION = 4;
    private static final int GENERATION = 8;
    private static final int FROM = 24;
    private static final int TO = 28;
    private static final int CRC = 32;
    private static final int CONTENT = 68;

    /** A datagram is never longer than a heartbeat, so every channel can carry it. */
    public static final int MAX_CONTENT_BYTES = PoolCodec.PACKET_BYTES - CONTENT;

    private final PoolIds ids;
    private final int self;
    private final Seal seal;
    private final CheckedMemory memory = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES);

    /** Creates a codec for the host with index {@code self}. */
    public JournalCodec(PoolConfig pool, int self, PoolKeys keys) {
        ids = new PoolIds(pool);
        this.self = self;
        seal = keys.seal();
    }

    /** Returns whether a datagram has the journal's magic number and a possible length. It allocates nothing. */
    public static boolean takes(ByteBuffer datagram) {
        if (datagram.remaining() <= CONTENT || datagram.remaining() > PoolCodec.PACKET_BYTES) {
            return false;
        }
        int magic = datagram.getInt(datagram.position());
        return (datagram.order() == ByteOrder.LITTLE_ENDIAN ? magic : Integer.reverseBytes(magic)) == MAGIC_VALUE;
    }

    /** Returns a datagram that is ready to send. */
    public ByteBuffer encode(int to, byte[] content) {
        memory.putInt(0, MAGIC_VALUE);
        memory.putInt(VERSION, VERSION_VALUE);
        ids.generation.putBinary(memory, GENERATION);
        memory.putInt(FROM, self);
        memory.putInt(TO, to);
        memory.putBytes(CONTENT, content, 0, content.length);
        seal.put(memory, 0, CRC, CONTENT, content.length);
        ByteBuffer datagram = ByteBuffer.allocate(CONTENT + content.length);
        memory.copyTo(0, datagram.capacity(), datagram);
        return datagram.flip();
    }

    /** Returns the content, or null if the datagram is damaged, forged, from another pool or not for this host. */
    public byte[] decode(ByteBuffer datagram, int sourceHost) {
        if (!takes(datagram)) {
            return null;
        }
        byte[] content = new byte[datagram.remaining() - CONTENT];
        memory.copyFrom(datagram, 0);
        memory.getBytes(CONTENT, content, 0, content.length);
        boolean isValid = seal.check(memory, 0, CRC, CONTENT, content.length) == Seal.Verdict.AUTHENTIC
                && memory.getInt(VERSION) == VERSION_VALUE
                && ids.generation.matchesBinary(memory, GENERATION)
                && ids.isHost(sourceHost)
                && memory.getInt(FROM) == sourceHost
                && memory.getInt(TO) == self;
        return isValid ? content : null;
    }
}
