package dev.liveset.quorum;

import org.jspecify.annotations.NullMarked;

/**
 * The application's part in the two choices of the quorum: which side of a network partition survives, and which host
 * is master. Pass an instance to {@code Member.Builder.quorum}. The rest of the quorum, which agrees on the liveset
 * and proves that a host is fenced, cannot be replaced.
 *
 * <p><b>No safety guarantee rests on an advisor.</b> Whatever it answers, a VM runs only once and the pool has at most
 * one master. Availability does rest on it: see each method.
 *
 * <p>The host calls both methods about once a second on a dedicated thread, so they may block. While a call hangs or
 * throws, the previous answers stay in effect and the operator is warned. The answers are recorded, so a recording
 * replays exactly.
 */
@NullMarked
public interface QuorumAdvisor {
    /**
     * Returns this host's extra weight; values outside 0 to 10,000 are treated as the nearer of these limits. After a
     * partition, the side with the highest total weight survives. A host with a working network link weighs about 17
     * by itself, so one host with a much higher weight can make all other hosts fence themselves. Under the majority
     * policy, the weight only decides between sides of equal size.
     */
    default int weight() throws Exception {
        return 0;
    }

    /**
     * Returns whether this host stands for election as master. A master that answers false steps down. While no host
     * stands, the pool has no master and restarts no VM.
     */
    default boolean standsForMaster() throws Exception {
        return true;
    }
}
