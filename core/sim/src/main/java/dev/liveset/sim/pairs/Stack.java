package dev.liveset.sim.pairs;

import dev.liveset.member.Member;
import dev.liveset.sim.world.SimHost;
import java.util.concurrent.CompletableFuture;

/** The application that runs on a started pool, with its members and VMs. */
public interface Stack {
    /** Returns the member in the host's process, or null while no process runs. */
    Member member(SimHost host);

    /**
     * Lets a scheduler outside the pool move its VMs off the host. The future completes when it has done what it can.
     */
    CompletableFuture<?> evacuate(SimHost host);
}
