/**
 * The membership protocol, which decides which hosts are in the liveset and which of them is master; see
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. An application reads its decisions from a
 * {@link dev.liveset.quorum.LivesetQuorum}, and takes part in them through a {@link dev.liveset.quorum.QuorumAdvisor}.
 *
 * <ul>
 *   <li><b>Input:</b> the other hosts' heartbeats and statefile sections, and the time.
 *   <li><b>Output:</b> the liveset, the master, and the facts on which a fencing policy decides.
 *   <li><b>Implementations:</b> {@code RendezvousQuorum}, which cannot be replaced.
 *   <li><b>First test to read:</b> {@code WhoSurvivesTest}.
 * </ul>
 *
 * <p>This example needs no running pool. It asks who survives when one cable at a time is pulled:
 *
 * <pre>{@code
 * Connectivity pool = Connectivity.of(3);
 * PoolConfig.Policy policy = PoolConfig.Policy.XENSERVER;
 * BiConsumer<String, Connectivity> pull = (cable, left) -> {
 *     IntPredicate survives = host -> LivesetQuorum.survivalFacts(left, host, policy)
 *             .map(facts -> FencingPolicy.of(policy).decide(facts) != FencingPolicy.Decision.FENCE_SELF)
 *             .orElse(true);
 *     System.out.println(cable + ": " + IntStream.range(0, 3).filter(survives).boxed().toList() + " survive");
 * };
 * pull.accept("plug of host 0", pool.withoutNetwork(0).withoutStatefile(0));
 * pull.accept("storage cable of host 1", pool.withoutStatefile(1));
 * pull.accept("network cable of host 2", pool.withoutNetwork(2));
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * plug of host 0: [1, 2] survive
 * storage cable of host 1: [0, 2] survive
 * network cable of host 2: [0, 1] survive
 * </pre>
 */
package dev.liveset.quorum;
