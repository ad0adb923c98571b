package dev.liveset.codec.formats;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.bytes.ShortText;
import dev.liveset.heartbeat.messages.DiskMessage;
import dev.liveset.internal.ConfigDigest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Converts a {@link DiskMessage} to and from a datagram. The datagram is little-endian and signed with the pool's key.
 * Not thread-safe.
 *
 * <pre>
 *   0       4         8            24       32     36   40         48        56        64     68    72    76     108
 *  +-------+---------+------------+--------+------+----+----------+---------+---------+------+-----+-----+------+- - - +
 *  | magic | version | generation | digest | from | to | proposal | edition | members | kind | VMs | CRC | HMAC | text |
 *  +-------+---------+------------+--------+------+----+----------+---------+---------+------+-----+-----+------+- - - +
 * </pre>
 *
 * <p>The digest is the hash of the configuration that both hosts run.
 */
public final class DiskMessageCodec {
    private static final int BYTES = 1024;
    private static final int MAGIC_VALUE = 'l' | 'v' << 8 | 's' << 16 | 'd' << 24;
    private static final int VERSION_VALUE = 1;

    private static final int VERSION = 4;
    private static final int GENERATION = 8;
    private static final int DIGEST = 24;
    private static final int FROM = 32;
    private static final int TO = 36;
    private static final int PROPOSAL = 40;
    private static final int EDITION = 48;
    private static final int MEMBERS = 56;
    private static final int KIND = 64;
    private static final int MAX_VMS = 68;
    private static final int CRC = 72;
    private static final int TEXT = 108;
    private static final int TEXT_BYTES = BYTES - TEXT - Integer.BYTES;

    private static final DiskMessage.Kind[] KINDS = DiskMessage.Kind.values();

    private final PoolIds ids;
    private final long digest;
    private final int self;
    private final Seal seal;
    private final CheckedMemory memory = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES);

    /** Creates a codec for the host with index {@code self}. */
    public DiskMessageCodec(PoolConfig pool, int self, PoolKeys keys) {
        ids = new PoolIds(pool);
        digest = ConfigDigest.whole(pool);
        this.self = self;
        seal = keys.seal();
    }

    /**
     * Returns whether a datagram has the length and magic number of a disk message. A heartbeat or a command never
     * does.
     */
    public static boolean isDiskMessage(ByteBuffer datagram) {
        return datagram.remaining() == BYTES
                && datagram.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt() == MAGIC_VALUE;
    }

    /** Returns whether the given disk name fits in a datagram. */
    public static boolean fits(String disk) {
        return disk.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES;
    }

    /** Encodes the message as a datagram that is ready to send. Text that is too long is truncated. */
    @SuppressWarnings("EnumOrdinal") // The ordinals are the numbers in the datagram.
    public ByteBuffer encode(DiskMessage message) {
        memory.zero(0, BYTES);
        memory.putInt(0, MAGIC_VALUE);
        memory.putInt(VERSION, VERSION_VALUE);
        ids.generation.putBinary(memory, GENERATION);
        memory.putLong(DIGEST, digest);
        memory.putInt(FROM, message.from());
        memory.putInt(TO, message.to());
        memory.putLong(PROPOSAL, message.proposal());
        memory.putLong(EDITION, message.edition());
        memory.putLong(MEMBERS, message.members());
        memory.putInt(KIND, message.kind().ordinal());
        memory.putInt(MAX_VMS, message.maxVms());
        ShortText.putCut(message.text(), TEXT_BYTES, memory, TEXT);
        seal.put(memory, 0, CRC, TEXT, BYTES - TEXT);
        ByteBuffer datagram = ByteBuffer.allocate(BYTES);
        memory.copyTo(0, BYTES, datagram);
        return datagram.flip();
    }

    /**
     * Decodes a datagram. Returns null if it is damaged, forged, from a different configuration or not for this host.
     *
     * @param sourceHost the index of the host whose address it came from, or -1 if the address is unknown
     */
    public DiskMessage decode(ByteBuffer datagram, int sourceHost) {
        if (!isDiskMessage(datagram)) {
            return null;
        }
        memory.copyFrom(datagram, 0);
        int kind = memory.getInt(KIND);
        boolean isValid = seal.check(memory, 0, CRC, TEXT, BYTES - TEXT) == Seal.Verdict.AUTHENTIC
                && memory.getInt(VERSION) == VERSION_VALUE
                && ids.generation.matchesBinary(memory, GENERATION)
                && memory.getLong(DIGEST) == digest
                && ids.isHost(sourceHost)
                && sourceHost != self
                && memory.getInt(FROM) == sourceHost
                && memory.getInt(TO) == self
                && kind >= 0
                && kind < KINDS.length
                && ShortText.isValid(TEXT_BYTES, memory, TEXT);
        if (!isValid) {
            return null;
        }
        return new DiskMessage(
                KINDS[kind],
                sourceHost,
                self,
                memory.getLong(PROPOSAL),
                memory.getLong(EDITION),
                memory.getLong(MEMBERS),
                memory.getInt(MAX_VMS),
                ShortText.get(memory, TEXT));
    }
}
