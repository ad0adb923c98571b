/**
 * The statefile: a small shared disk on which each host regularly writes its own section to show that it is alive.
 * Implement {@link dev.liveset.statefile.StatefileVdi} to keep it on a new kind of storage.
 *
 * <ul>
 *   <li><b>Input:</b> the blocks that this host writes.
 *   <li><b>Output:</b> the blocks that any host wrote last.
 *   <li><b>Implementations:</b> {@code FileStatefileVdi} in {@code liveset-host}, {@code BlockDeviceVdi} in
 *       {@code liveset-linux}, and {@code EtcdVdi} in {@code liveset-etcd}. Check your own with
 *       {@code StatefileVdiContract}.
 *   <li><b>First test to read:</b> {@code StatefileSnapshotTest}.
 * </ul>
 *
 * <p>This disk is an array; a real one must also throw {@code IOException} beyond its end. {@code StatefileCodec} from
 * {@code liveset-codec} writes two sections to it, and finds a flipped bit:
 *
 * <pre>{@code
 * record Disk(ByteBuffer bytes) implements StatefileVdi {
 *     public long sizeBytes() { return bytes.capacity(); }
 *     public void read(long at, ByteBuffer into) { into.put(bytes.array(), (int) at, into.remaining()); }
 *     public void write(long at, ByteBuffer from) { from.get(bytes.array(), (int) at, from.remaining()); }
 *     public void close() {}
 * }
 * Disk disk = new Disk(ByteBuffer.allocate(2 << 20));
 * try (StatefileCodec codec = StatefileCodec.create(disk, List.of("a", "b"), PoolKeys.none())) {
 *     codec.writer(0).write();
 *     codec.writer(1).write();
 *     disk.bytes().array()[2 * 4096 + 100] ^= 1; // The third block is the section of host 1.
 *     codec.read();
 *     System.out.println(codec.section(0) + "; " + codec.section(1));
 * }
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * host 0: VALID, write 1; host 1: CORRUPT
 * </pre>
 */
package dev.liveset.statefile;
