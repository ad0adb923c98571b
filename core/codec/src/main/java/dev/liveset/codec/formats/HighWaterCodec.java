package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Converts a {@link HighWaterMark} to and from the content of two files; see
 * <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>. The content has checksums but no signature, so the file stays
 * readable after the pool's key changes. Not thread-safe.
 */
public final class HighWaterCodec {
    /** The file in a host's state directory that has the result of {@link #encodeManifests}. */
    public static final String FILE = "high-water";

    private static final int MAGIC = 'l' << 24 | 'v' << 16 | 'h' << 8 | '1';
    private static final byte[] NOTHING = {};

    private final PoolConfig pool;
    private final int self;
    private final TableFile tables = new TableFile();
    private final PoolCodec codec;
    // Encoded once, because every write of any host's manifest changes the mark.
    private final byte[] generation;
    private final byte[][] hostIds;

    public HighWaterCodec(PoolConfig pool, int self) {
        this.pool = pool;
        this.self = self;
        codec = new PoolCodec(pool, self);
        generation = text(pool.generation().toString());
        hostIds = new byte[pool.hostCount()][];
        Arrays.setAll(hostIds, host -> text(pool.host(host).id().toString()));
    }

    /** Encodes everything but the table, which changes far less often than the rest and can take megabytes. */
    public byte[] encodeManifests(HighWaterMark mark) {
        return encode(mark, mark.manifest(), NOTHING);
    }

    /** Encodes the table, with the ids of the hosts that it refers to. */
    public byte[] encodeTable(HighWaterMark mark) {
        return encode(mark, null, tables.encodeNext(codec, 0, mark.table()));
    }

    private byte[] encode(HighWaterMark mark, Manifest manifest, byte[] tableBytes) {
        byte[] manifestBytes = manifest == null ? NOTHING : ManifestFile.encode(codec, manifest);
        int idBytes = Arrays.stream(hostIds)
                .mapToInt(id -> id.length + 2 * Long.BYTES)
                .sum();
        ByteBuffer file = ByteBuffer.allocate(5 * Integer.BYTES
                + Long.BYTES
                + generation.length
                + idBytes
                + manifestBytes.length
                + tableBytes.length);
        file.putInt(MAGIC).put(generation).putInt(hostIds.length);
        for (int host = 0; host < hostIds.length; host++) {
            file.put(hostIds[host]).putLong(mark.incarnation(host)).putLong(mark.sequence(host));
        }
        file.putLong(manifest == null ? 0 : manifest.incarnation());
        file.putInt(manifestBytes.length).put(manifestBytes);
        file.putInt(tableBytes.length).put(tableBytes);
        return file.putInt(crc(file.array(), file.position())).array();
    }

    /**
     * Decodes either part of a mark. Returns an empty mark if the file belongs to a different generation or slot.
     *
     * @throws IOException if the file is damaged
     */
    public HighWaterMark decode(byte[] bytes) throws IOException {
        int length = bytes.length - Integer.BYTES;
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != crc(bytes, length) || in.readInt() != MAGIC) {
            throw new IOException("it is damaged");
        }
        HighWaterMark mark = new HighWaterMark();
        if (!in.readUTF().equals(pool.generation().toString())) {
            return mark;
        }
        int hosts = Math.min(in.readInt(), HostSet.MAX_HOSTS);
        long known = HostSet.EMPTY;
        for (int host = 0; host < hosts; host++) {
            String id = in.readUTF();
            long incarnation = in.readLong();
            long sequence = in.readLong();
            if (host < pool.hostCount() && id.equals(pool.host(host).id().toString())) {
                mark.note(host, incarnation, sequence);
                known = HostSet.with(known, host);
            }
        }
        if (!HostSet.contains(known, self)) {
            return new HighWaterMark(); // This machine was in the pool under another id, or in another slot.
        }
        long incarnation = in.readLong();
        mark.note(ManifestFile.decode(codec, incarnation, readBlock(in)));
        PoolTable table = TableFile.decode(codec, 0, readBlock(in));
        if (table != null) {
            mark.note(without(HostSet.firstHosts(hosts) & ~known, table));
        }
        return mark;
    }

    /**
     * Removes the hosts that no longer have their slots, for example because a restore has undone their addition. Their
     * VMs may still run there, now outside the pool.
     */
    private PoolTable without(long unknown, PoolTable table) {
        if (unknown == HostSet.EMPTY) {
            return table;
        }
        return new PoolTable(
                        table.epoch(),
                        table.sequence(),
                        table.haEnabled(),
                        Math.min(table.hostFailuresToTolerate(), pool.hostCount() - 1),
                        table.confirmedDead().stream()
                                .filter(dead -> !HostSet.contains(unknown, dead.host()))
                                .toList(),
                        table.vms().stream().map(vm -> without(unknown, vm)).toList(),
                        table.haOff(),
                        table.intent(),
                        table.poolAttributes(),
                        table.hostAttributes())
                .withoutAttributesOf(unknown);
    }

    private static VmRecord without(long unknown, VmRecord vm) {
        if (!isOf(unknown, vm.assignment()) && !isOf(unknown, vm.move())) {
            return vm;
        }
        VmRecord known = vm.withMove(null).withAssignment(isOf(unknown, vm.assignment()) ? null : vm.assignment());
        return vm.desiredRunning() ? known.asGone() : known;
    }

    private static boolean isOf(long hosts, Permit permit) {
        return permit != null && HostSet.contains(hosts, permit.host());
    }

    /** Returns an id as {@link DataInputStream#readUTF} reads it. */
    private static byte[] text(String id) {
        byte[] bytes = id.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Short.BYTES + bytes.length)
                .putShort((short) bytes.length)
                .put(bytes)
                .array();
    }

    private static byte[] readBlock(DataInputStream in) throws IOException {
        return in.readNBytes(Math.max(0, in.readInt()));
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
