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
 * <p>This disk is an array, which the hosts of a test can share:
 *
 * <pre>{@code
 * record MemoryDisk(byte[] bytes) implements StatefileVdi {
 *     public long sizeBytes() { return bytes.length; }
 *     public void read(long offset, ByteBuffer into) throws IOException { into.put(at(offset, into.remaining())); }
 *     public void write(long offset, ByteBuffer from) throws IOException { at(offset, from.remaining()).put(from); }
 *     public void close() {}
 *     ByteBuffer at(long offset, int length) throws IOException {
 *         if (offset > bytes.length - length) throw new EOFException("beyond the end of the disk");
 *         return ByteBuffer.wrap(bytes, (int) offset, length);
 *     }
 * }
 * StatefileVdi disk = new MemoryDisk(new byte[2 << 20]);
 * ByteBuffer block = ByteBuffer.allocate(4096);
 * disk.write(8192, ByteBuffer.allocate(4096).putLong(0, 42));
 * disk.read(8192, block);
 * System.out.println("read " + block.getLong(0));
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * read 42
 * </pre>
 */
package dev.liveset.statefile;
