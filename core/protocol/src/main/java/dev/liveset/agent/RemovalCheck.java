package dev.liveset.agent;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.ShellWords;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolTable;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileSnapshot;

/**
 * Keeps a host in the pool while VMs may still be running on it. No watchdog resets a host that was lost while unarmed,
 * and once it is removed, an ordinary start of one of its VMs would create a second instance.
 */
final class RemovalCheck {
    private RemovalCheck() {}

    /** Returns why a host that {@code next} removes must first be confirmed off, or null. */
    static String refusal(PoolConfig running, PoolConfig next, PoolTable table, StatefileSnapshot read) {
        for (long rest = running.countedHosts() & ~next.countedHosts(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (isUnfenced(host, table, read) && mayRunVms(host, table)) {
                String name = running.host(host).name();
                return "Host " + name + " was last seen without an armed watchdog, so VMs may still run there."
                        + " Make sure that the host is off, confirm that with "
                        + ShellWords.cited("confirm-dead", name) + ", and then remove it.";
            }
        }
        return null;
    }

    private static boolean isUnfenced(int host, PoolTable table, StatefileSnapshot read) {
        HostSection last = read.section[host];
        return read.status[host] == SectionStatus.VALID
                && last.watchdogTimeoutMillis == 0
                && !last.excluded
                && table.confirmedDead().stream()
                        .noneMatch(word -> word.host() == host && word.incarnation() >= last.incarnation);
    }

    /**
     * This agent may have read no table yet, because the master is waiting for the same host. A VM that was shut down
     * counts too, because the host may have been lost before it could stop it.
     */
    private static boolean mayRunVms(int host, PoolTable table) {
        return table.epoch() == 0
                || table.vms().stream().anyMatch(vm -> isOn(host, vm.assignment()) || isOn(host, vm.move()));
    }

    private static boolean isOn(int host, Permit permit) {
        return permit != null && permit.host() == host;
    }
}
