package dev.liveset.daemon.commands;

import dev.liveset.HostSet;
import dev.liveset.agent.Command;
import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.support.Backoff;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.runtime.LivesetHost;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Submits a command for a host or the whole pool, and retries while the liveset is changing. */
final class CommandSubmitter {
    static final long POLL_MILLIS = 200;

    /** These commands often follow a host's departure, and the pool accepts none until it has removed that host. */
    private static final Duration ROUND = Duration.ofMinutes(2);

    /** Short, because a command that changes nothing may not produce a new table. */
    private static final Duration NEXT_TABLE = Duration.ofSeconds(2);

    private CommandSubmitter() {}

    /**
     * Submits the command, retrying while the liveset is changing. Returns once this host has read the updated table.
     */
    static CommandResult submit(LivesetHost host, PoolCommand command) throws InterruptedException {
        long begun = System.nanoTime();
        while (true) {
            PoolStatus before = host.status();
            CommandResult result = host.submit(new Command.ForPool(command)).join();
            boolean tooEarly =
                    result.equals(CommandResult.POOL_BUSY) && host.status().statefileAccess();
            if (!tooEarly || System.nanoTime() - begun > ROUND.toNanos()) {
                catchUp(host, command, before.table(), result);
                return result;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Waits until this host has read the table with the change, so that the next command here can build on it. */
    static void catchUp(LivesetHost host, PoolCommand command, PoolTable before, CommandResult result)
            throws InterruptedException {
        if (result.status() != Status.DONE) {
            return;
        }
        awaitTable(host, before.sequence() + 1);
        // If this host was behind, the next table is that of an earlier command.
        await(host, ROUND, table -> !lacks(table, command));
    }

    /** Whether the table is from before the command added or removed its VM. */
    static boolean lacks(PoolTable table, PoolCommand command) {
        if (command instanceof PoolCommand.DefineVm define) {
            // Edits of a host or of the pool use this command too, and name no VM.
            boolean namesVm = define.mode() != PoolCommand.DefineVm.Mode.EDIT_HOST
                    && define.mode() != PoolCommand.DefineVm.Mode.EDIT_POOL;
            return namesVm && table.find(define.vm().vm()) == null;
        }
        return command instanceof PoolCommand.RemoveVm remove && table.find(remove.vm()) != null;
    }

    static void awaitTable(LivesetHost host, long sequence) throws InterruptedException {
        await(host, NEXT_TABLE, table -> table.sequence() >= sequence);
    }

    private static void await(LivesetHost host, Duration limit, Predicate<PoolTable> wanted)
            throws InterruptedException {
        long begun = System.nanoTime();
        Backoff backoff = new Backoff();
        while (ControlHandler.isIn(host)
                && !wanted.test(host.status().table())
                && System.nanoTime() - begun < limit.toNanos()) {
            backoff.pause();
        }
    }

    /**
     * Whether another host was master throughout, is still alive and did not accept the command. That is how an older
     * master responds to a command it does not know. A master that has left or died keeps its title until it is removed,
     * and is just as silent.
     */
    static boolean isUnknownToMaster(CommandResult result, PoolStatus before, PoolStatus after) {
        return result.status() == Status.NOT_MASTER
                && before.master() >= 0
                && before.master() != before.host()
                && before.master() == after.master()
                && HostSet.contains(after.hbdomain() & ~after.excluded(), after.master());
    }
}
