/**
 * Fencing: making sure that a failed host has stopped before its VMs start elsewhere. A
 * {@link dev.liveset.fencing.FencingPolicy} decides whether a host survives, a {@link dev.liveset.fencing.Watchdog}
 * resets one that does not, and an optional {@link dev.liveset.fencing.PowerFencer} speeds up the failover.
 *
 * <ul>
 *   <li><b>Input:</b> {@link dev.liveset.fencing.SurvivalFacts}, which the quorum derives from who hears whom and who
 *       reaches the statefile.
 *   <li><b>Output:</b> the decision to survive or to fence, which a {@link dev.liveset.fencing.Verdict} explains.
 *   <li><b>Implementations:</b> {@link dev.liveset.fencing.FencingPolicy#of} returns the two built-in policies.
 *       {@code HardwareWatchdog} and {@code KeeperWatchdog} are in {@code liveset-linux}.
 *   <li><b>First test to read:</b> {@code XenServerPolicyTest}.
 * </ul>
 *
 * <p>This policy follows the majority, but fences a host that lacks the storage while another has it:
 *
 * <pre>{@code
 * FencingPolicy majority = FencingPolicy.of(PoolConfig.Policy.MAJORITY);
 * FencingPolicy strict = facts -> facts.statefileElsewhere() && !HostSet.contains(facts.sfd(), facts.self())
 *         ? FencingPolicy.Decision.FENCE_SELF
 *         : majority.decide(facts);
 *
 * // Host 0 of three hears all hosts, but sees none on the statefile.
 * long all = HostSet.firstHosts(3);
 * var noStorage = new SurvivalFacts(0, all, all, HostSet.EMPTY, all, HostSet.EMPTY, true, false, false, false);
 * System.out.println("majority: " + majority.decide(noStorage));
 * System.out.println("strict: " + strict.decide(noStorage) + ", " + strict.reason(noStorage));
 * }</pre>
 *
 * <p>It prints:
 *
 * <pre>
 * majority: SURVIVE_BY_MAJORITY
 * strict: FENCE_SELF, STATEFILE_LOST
 * </pre>
 */
package dev.liveset.fencing;
