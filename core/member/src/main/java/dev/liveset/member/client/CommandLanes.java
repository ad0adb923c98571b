package dev.liveset.member.client;

import dev.liveset.member.control.Line;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Sends a client's commands, several at a time. Those for one VM keep their order. A command for a host or the pool
 * keeps its place among all others. Thread-safe.
 */
final class CommandLanes {
    /** So many commands are under way at a time, and one stop besides. */
    static final int MOST_AT_ONCE = 8;

    /**
     * Where a command takes its turn.
     *
     * @param vm null for a command that is not for one VM
     * @param isStop whether it goes before the waiting commands for other VMs
     */
    record Lane(String vm, boolean isStop) {
        static Lane of(Line request) {
            return new Lane(request.optional("vm").orElse(null), request.kind().equals("vm stop"));
        }
    }

    private record Command(Lane lane, Runnable send) {}

    private final Executor threads;

    /** The commands from the first one on that must wait for all earlier ones. */
    private final Queue<Command> held = new ArrayDeque<>();

    /** For each VM with a command that is ready or under way, its later commands. The key null is the pool's. */
    private final Map<String, Queue<Command>> later = new HashMap<>();

    private final Queue<Command> readyStops = new ArrayDeque<>();
    private final Queue<Command> ready = new ArrayDeque<>();
    private int underWay;
    private int unfinished;

    /** @param threads must begin each task at once */
    CommandLanes(Executor threads) {
        this.threads = threads;
    }

    /** Throws {@link RejectedExecutionException} if too many commands wait. */
    synchronized void add(Lane lane, Runnable send) {
        if (unfinished >= Channel.MAX_WAITING) {
            throw new RejectedExecutionException();
        }
        unfinished++;
        held.add(new Command(lane, send));
        advance();
    }

    private void advance() {
        while (!held.isEmpty() && mayEnter(held.peek())) {
            Command next = held.remove();
            if (later.containsKey(next.lane.vm)) {
                later.get(next.lane.vm).add(next);
            } else {
                later.put(next.lane.vm, new ArrayDeque<>());
                makeReady(next);
            }
        }
        while (!readyStops.isEmpty() && underWay <= MOST_AT_ONCE) {
            begin(readyStops.remove());
        }
        while (!ready.isEmpty() && underWay < MOST_AT_ONCE) {
            begin(ready.remove());
        }
    }

    private boolean mayEnter(Command command) {
        return command.lane.vm == null ? later.isEmpty() : !later.containsKey(null);
    }

    private void makeReady(Command command) {
        (command.lane.isStop ? readyStops : ready).add(command);
    }

    private void begin(Command command) {
        underWay++;
        DaemonThreads.execute(threads, () -> {
            try {
                command.send.run();
            } finally {
                onSent(command);
            }
        });
    }

    private synchronized void onSent(Command command) {
        underWay--;
        unfinished--;
        Command next = later.get(command.lane.vm).poll();
        if (next == null) {
            later.remove(command.lane.vm);
        } else {
            makeReady(next);
        }
        advance();
    }
}
