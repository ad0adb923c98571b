package dev.liveset.daemon.compat;

import dev.liveset.daemon.control.Redirect;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import java.util.Optional;
import java.util.UUID;

/** Does by other means what a host of release 0.1.0 cannot be asked to do. */
public final class OlderHosts {
    private OlderHosts() {}

    private static boolean isOld(Optional<HostView> host) {
        return host.isPresent() && !host.get().supportsMaintenance();
    }

    /** Returns the sentence that sends a command for this host to its machine, or "" if the pool can carry it out. */
    public static String redirect(PoolView pool, UUID host) {
        boolean isNeeded = (isOld(pool.host(host)) || isOld(pool.master())) && !host.equals(pool.observer());
        return isNeeded ? Redirect.forOlderRelease(pool.host(host).orElseThrow().name()) : "";
    }

    /** Moves this host's VMs one by one, if the master cannot drain a host. The drain reports those that stay. */
    public static void moveVmsAway(PoolView pool, PoolOperations operations) {
        if (isOld(pool.master())) {
            operations.evacuate(pool.observer()).join();
        }
    }
}
