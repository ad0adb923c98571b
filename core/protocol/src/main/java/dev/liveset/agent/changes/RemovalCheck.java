package dev.liveset.agent.changes;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.ShellWords;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecovery;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileSnapshot;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a host in the pool while VMs may still be running on it. No watchdog resets a host that was lost while unarmed,
 * and once it is removed, an ordinary start of one of its VMs would create a second instance.
 */
final class RemovalCheck {
    private RemovalCheck() {}

    /** Returns why a host that {@code next} removes must first be confirmed off, or null. */
    static String refusal(
            PoolConfig running, PoolConfig next, PoolTable table, StatefileSnapshot read, VmRecovery recovery) {
        for (long rest = running.countedHosts() & ~next.countedHosts(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            String doubt = doubt(host, table, read, recovery);
            if (doubt != null) {
                String name = running.host(host).name();
                return "Host " + name + doubt + ", so VMs may still run there."
                        + " Make sure that the host is off, confirm that with "
                        + ShellWords.cited("confirm-dead", name) + ", and then remove it.";
            }
        }
        return null;
    }

    private static String doubt(int host, PoolTable table, StatefileSnapshot read, VmRecovery recovery) {
        HostSection last = read.section[host];
        if (read.status[host] != SectionStatus.VALID
                || last.excluded
                || table.confirmedDead().stream()
                        .anyMatch(word -> word.host() == host && word.incarnation() >= last.incarnation)) {
            return null;
        }
        // The section shows a disarm only afterwards. The manifest announces it (E7).
        if (last.watchdogTimeoutMillis == 0 || recovery.mayRunVmsUnarmed(host)) {
            // This agent may have read no table yet, because the master is waiting for the same host.
            // Another tool may have migrated any VM to a member, which gets no permit while it is unarmed.
            boolean wasMember = HostSet.contains(last.currentLiveset, host);
            boolean mayRunVms = table.epoch() == 0 || hasPermit(table, permit -> wasMember || permit.host() == host);
            return mayRunVms ? " was last seen without an armed watchdog" : null;
        }
        // An agent that has taken over its predecessor's VMs disarms the watchdog again if it cannot join.
        return hasPermit(table, permit -> permit.host() == host && permit.incarnation() < last.incarnation)
                ? " has started again"
                : null;
    }

    /** A VM that was shut down counts too, because the host may have been lost before it could stop it. */
    private static boolean hasPermit(PoolTable table, Predicate<Permit> test) {
        return table.vms().stream()
                .flatMap(vm -> Stream.of(vm.assignment(), vm.move()))
                .anyMatch(permit -> permit != null && test.test(permit));
    }
}
