package dev.liveset.codec.formats;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.PoolIds;
import dev.liveset.codec.bytes.Seal;
import dev.liveset.codec.bytes.Trailer;
import dev.liveset.codec.packet.PacketCodec;
import dev.liveset.codec.packet.PacketLayout;
import dev.liveset.codec.region.AreaHeaderCodec;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.SlotCodec;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.codec.section.GlobalSectionCodec;
import dev.liveset.codec.section.HostSectionCodec;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import java.nio.ByteBuffer;

/**
 * Encodes, decodes and validates heartbeats and statefile contents for one host; see
 * <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>. Strict pools require Liveset's trailer, while interop pools
 * also accept packets and sections without one. The codec allocates nothing per heartbeat or section, except when an
 * error string changes. It is not thread-safe, so a host creates one per thread.
 */
public final class PoolCodec implements AutoCloseable {
    /** The length of a heartbeat with Liveset's trailer, in bytes. */
    public static final int PACKET_BYTES = PacketLayout.PACKET_BYTES;

    public final PoolIds ids;
    final int self;
    public final GlobalSectionCodec global;
    public final HostSectionCodec section;
    public final AreaHeaderCodec area;
    public final SlotCodec slot;
    public final ConfigRecordCodec word;
    private final PoolKeys keys;
    private final PacketCodec packet;
    private final CheckedMemory packetMemory;
    private CheckedMemory scratch;

    /** Creates a codec without a key. It detects corruption but not forgery. */
    public PoolCodec(PoolConfig pool, int self) {
        this(pool, self, PoolKeys.none());
    }

    /**
     * Creates a codec for one host.
     *
     * @param pool the pool's configuration
     * @param self the index of this host
     * @param keys the keys for signing and verifying
     */
    public PoolCodec(PoolConfig pool, int self, PoolKeys keys) {
        this(pool, self, keys, CheckedMemory.allocate(CheckedMemory.PAGE_BYTES));
    }

    PoolCodec(PoolConfig pool, int self, PoolKeys keys, CheckedMemory packetMemory) {
        this(new PoolIds(pool), self, keys, packetMemory);
    }

    private PoolCodec(PoolIds ids, int self, PoolKeys keys, CheckedMemory packetMemory) {
        this.ids = ids;
        this.keys = keys;
        this.self = self;
        if (!ids.isHost(self)) {
            throw new IllegalArgumentException("host index " + self + " of " + ids.hostCount());
        }
        Seal seal = keys.seal();
        Trailer trailer = new Trailer(ids, seal);
        this.global = new GlobalSectionCodec(ids, trailer);
        this.section = new HostSectionCodec(ids, trailer);
        this.area = new AreaHeaderCodec(ids, seal);
        this.slot = new SlotCodec(ids, seal);
        this.word = new ConfigRecordCodec(seal);
        this.packet = new PacketCodec(ids, self, trailer);
        this.packetMemory = packetMemory;
    }

    /**
     * Returns a separate codec for the given host of the same pool. It uses the same keys and shares the pool's ids.
     */
    public PoolCodec forHost(int host) {
        return new PoolCodec(ids, host, keys, CheckedMemory.allocate(CheckedMemory.PAGE_BYTES));
    }

    /** Returns memory of at least this size, with any content. It is valid until the next call. */
    CheckedMemory scratch(int bytes) {
        if (scratch == null || scratch.sizeBytes() < bytes) {
            scratch = CheckedMemory.allocate(Geometry.toPages(bytes + bytes / 8));
        }
        return scratch;
    }

    /** Returns a codec for this host under the pool's next configuration, with the same keys. */
    PoolCodec forNext(PoolConfig next) {
        return new PoolCodec(next, self, keys);
    }

    /**
     * Replaces the buffer's content with the encoded heartbeat. Afterwards the position is 0 and the limit is
     * {@link #PACKET_BYTES}.
     */
    public void encodeHeartbeat(HeartbeatMessage message, ByteBuffer into) {
        packet.encode(message, packetMemory);
        into.clear();
        packetMemory.copyTo(0, PACKET_BYTES, into);
        into.flip();
    }

    /**
     * Validates and decodes a heartbeat without changing the buffer's position or limit. The message is filled in only
     * if the result is {@code ACCEPTED}. The caller must reject replayed packets, because only the caller knows what it
     * has already accepted.
     *
     * @param sourceHost the index of the host whose address it came from, or -1 if the address is unknown
     */
    public PacketStatus decodeHeartbeat(ByteBuffer datagram, int sourceHost, HeartbeatMessage into) {
        int length = datagram.remaining();
        if (length > packetMemory.sizeBytes()) {
            return PacketStatus.WRONG_SIZE;
        }
        packetMemory.copyFrom(datagram, 0);
        return packet.decode(packetMemory, length, sourceHost, into);
    }

    /** Frees the codec's memory. Any later use throws {@link IllegalStateException}. */
    @Override
    public void close() {
        packetMemory.close();
    }
}
