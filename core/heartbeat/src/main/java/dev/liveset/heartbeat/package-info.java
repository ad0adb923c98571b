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
 * <p>This channel can lose all that its host sends. In a {@code TestPool} from {@code liveset-sim}, the host that the
 * others cannot hear fences itself, and its VM restarts elsewhere:
 *
 * <pre>{@code
 * record Lossy(HeartbeatChannel wire, BooleanSupplier isMute) implements HeartbeatChannel {
 *     public void send(int host, ByteBuffer datagram) { if (!isMute.getAsBoolean()) wire.send(host, datagram); }
 *     public int poll(DatagramHandler handler, long timeoutNanos) { return wire.poll(handler, timeoutNanos); }
 *     public boolean linkUp() { return wire.linkUp(); }
 *     public void wakeup() { wire.wakeup(); }
 *     public void close() { wire.close(); }
 * }
 * Set<TestHost> mute = new HashSet<>();
 * try (TestPool pool = TestPool.of(3).allowExtraResets()) {
 *     pool.eachHost((host, member) -> member.heartbeatChannel(
 *             (config, index) -> new Lossy(host.network(), () -> mute.contains(host))));
 *     UUID vm = pool.start().startVm("db", "h3");
 *     mute.add(pool.host("h3"));
 *     System.out.println("db now runs on " + pool.run(Duration.ofMinutes(1)).hostOf(vm).orElseThrow().name());
 * }
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * db now runs on h1
 * </pre>
 */
package dev.liveset.heartbeat;
