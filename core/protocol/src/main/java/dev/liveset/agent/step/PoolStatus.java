package dev.liveset.agent.step;

import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.PoolTable;
import java.util.List;

/**
 * An immutable snapshot of what one host knows about itself and the pool. Sets of hosts are {@link dev.liveset.HostSet}
 * bit masks.
 *
 * @param host the index of the reporting host
 * @param phase the step of the membership protocol that this host has reached
 * @param poolState the pool state as last read from the statefile
 * @param liveset the hosts that are currently agreed to be alive
 * @param proposed the liveset that this host proposes next; it differs from {@code liveset} while a host is joining or
 *     being removed
 * @param hbdomain the hosts whose heartbeats this host hears, including itself
 * @param sfdomain the hosts that this host sees writing to the statefile
 * @param excluded the hosts that the statefile marks as having left the pool, unless they have joined and failed since
 * @param statefileAccess whether this host can access the statefile
 * @param sr2 whether the pool is running although all hosts have lost the statefile; the manual calls this survival
 *     rule 2
 * @param master the index of the master, or -1 if there is none
 * @param armed whether the watchdog is running and the host announces itself as armed
 * @param weight the weight in effect for this host, which helps decide which side of a network partition survives
 * @param planExistsFor the number of host failures that the pool can tolerate now, or -1 if this host is not the master
 * @param table the pool's VMs, their assignments to hosts and the pool-wide settings, as this host knows them
 * @param claims the VMs that may be running on this host
 * @param online whether this host is in the liveset and is neither starting nor stopping
 */
public record PoolStatus(
        int host,
        Phase phase,
        PoolState poolState,
        long liveset,
        long proposed,
        long hbdomain,
        long sfdomain,
        long excluded,
        boolean statefileAccess,
        boolean sr2,
        int master,
        boolean armed,
        int weight,
        int planExistsFor,
        PoolTable table,
        List<Claim> claims,
        boolean online) {
    public PoolStatus {
        claims = List.copyOf(claims);
    }
}
