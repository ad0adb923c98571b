/**
 * Heartbeats over the network. Implement {@link dev.liveset.heartbeat.HeartbeatChannel} to use a transport other than
 * the built-in UDP channel.
 *
 * <ul>
 *   <li><b>Input:</b> a datagram, and the index of the host that should get it.
 *   <li><b>Output:</b> the datagrams that have arrived, each with the index of its sender.
 *   <li><b>Implementations:</b> {@code UdpHeartbeatChannel} in {@code liveset-host}. Check your own with
 *       {@code HeartbeatChannelContract}.
 *   <li><b>First test to read:</b> {@code PacketGateTest}.
 * </ul>
 *
 * <p>This channel lets a test play host 1, which echoes what it gets. A channel for a running host must also wait in
 * {@code poll}.
 *
 * <pre>{@code
 * record Echo(Queue<ByteBuffer> inbox) implements HeartbeatChannel {
 *     public void send(int host, ByteBuffer b) { inbox.add(ByteBuffer.allocate(b.remaining()).put(b.slice())); }
 *     public int poll(DatagramHandler handler, long timeoutNanos) {
 *         if (inbox.isEmpty()) return 0;
 *         handler.onDatagram(1, inbox.remove().flip());
 *         return 1;
 *     }
 *     public boolean linkUp() { return true; }
 *     public void wakeup() {}
 *     public void close() {}
 * }
 * HeartbeatChannel channel = new Echo(new ArrayDeque<>());
 * channel.send(1, ByteBuffer.wrap(new byte[] {42}));
 * channel.poll((host, datagram) -> System.out.println("host " + host + " sent " + datagram.get()), 0);
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * host 1 sent 42
 * </pre>
 */
package dev.liveset.heartbeat;
