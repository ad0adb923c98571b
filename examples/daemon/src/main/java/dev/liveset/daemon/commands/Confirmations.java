package dev.liveset.daemon.commands;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.ShellWords;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.List;

/** The messages that confirm a command after the master has accepted it. */
public final class Confirmations {
    private Confirmations() {}

    /**
     * Returns the confirmation for a command.
     *
     * @param before the pool table before the command
     * @param defined the VM as the command defined it; null for other commands
     */
    public static String of(List<String> words, PoolTable before, VmRecord defined, PoolConfig pool) {
        String last = words.get(words.size() - 1);
        String name = words.size() > 2 ? words.get(2) : last;
        return switch (words.get(0) + " " + words.get(1)) {
            case "vm add" -> name + " was added to the pool. Start it: " + ShellWords.command("vm", "start", name);
            case "vm set" -> "The settings of " + name + " were changed." + misplaced(defined, pool);
            case "vm remove" -> name + " was removed from the pool. Its disks were not deleted.";
            case "vm start" -> started(CommandParser.known(name, before), words.size() > 3 ? last : null, pool);
            case "vm stop" -> name + " is stopping, and stays stopped until you start it.";
            case "vm migrate", "vm move" -> name + " is migrating to " + last + ". To follow it: liveset vm list";
            case "ha on" -> "HA is on: protected VMs are restarted when their host fails.";
            case "ha off" -> "HA is off: no VM is restarted when its host fails.";
            case "host set" -> "The settings of " + name + " were changed.";
            case "ha tolerate-rack" ->
                last.equals("yes")
                        ? "The pool will raise an alert when it cannot tolerate the loss of a rack."
                        : "The pool will not warn about the loss of a rack.";
            case "ha tolerate" -> tolerated(Integer.parseInt(last));
            default ->
                words.get(0).startsWith("confirm-")
                        ? (words.size() > 2 ? "Incarnation " + last + " of " : "") + words.get(1)
                                + " is confirmed dead. Its VMs can now restart on other hosts."
                        : "Done.";
        };
    }

    /** The host to which a VM that should run is assigned; -1 for none. */
    private static int hostOf(VmRecord vm) {
        return vm.desiredRunning() && vm.assignment() != null ? vm.assignment().host() : -1;
    }

    private static String misplaced(VmRecord vm, PoolConfig pool) {
        int host = hostOf(vm);
        return host < 0 || HostSet.contains(vm.allowedHosts(), host)
                ? ""
                : " It stays on " + pool.host(host).name() + " until it is restarted or migrated: "
                        + ShellWords.command("vm", "migrate", vm.name(), "HOST");
    }

    /** @param where the host that was named, null for none */
    private static String started(VmRecord vm, String where, PoolConfig pool) {
        int host = hostOf(vm);
        if (host < 0 || where == null || Names.isNamed(pool.host(host), where)) {
            return vm.name() + " is starting. To see where: liveset vm list";
        }
        return vm.name() + " is already assigned to " + pool.host(host).name()
                + ". If it is running there, migrate it: " + ShellWords.command("vm", "migrate", vm.name(), where);
    }

    private static String tolerated(int failures) {
        return failures == 0
                ? "The target is 0 host failures, so the pool will not warn about capacity."
                : "The pool will raise an alert when it cannot tolerate " + TextTable.count(failures, "host failure")
                        + ".";
    }
}
