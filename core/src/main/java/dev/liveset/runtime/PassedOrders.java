package dev.liveset.runtime;

import dev.liveset.PoolConfig;
import dev.liveset.agent.PoolStatus;
import dev.liveset.codec.OrderCodec;
import dev.liveset.codec.OrderMessage;
import dev.liveset.codec.PoolKeys;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.PoolCommand;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Orders for the pool on their way between this host and the master, on a thread of their own. The agent's thread only
 * copies datagrams. The thread sleeps while there is no order.
 */
final class PassedOrders implements AutoCloseable {
    private static final long LOOK_MILLIS = 50;
    /** More than all commands that a host can have: each has one task here at most. */
    private static final int CAPACITY = 4 * HostPromises.MAX_COMMANDS;
    /** The rest of the queue is for received datagrams, which other hosts repeat when one is dropped. */
    private static final int FOR_COMMANDS = 3 * HostPromises.MAX_COMMANDS;

    private static final int NOBODY = -2;

    /** The host that the orders are given to. */
    interface Host {
        /** The newest status, null before the first. */
        PoolStatus status();

        /** Answers the command that has this id here. */
        void answer(long id, CommandResult result);

        /** Gives a command that has an id here to this host's own agent once more. */
        void giveAgain(long id, PoolCommand order);

        /** Has this host's agent carry out what another host passed on. */
        CompletableFuture<CommandResult> carryOut(PoolCommand order);
    }

    private final Host host;
    private final LongSupplier clock;
    private final BoundedLog log;
    private final OrderCodec codec;
    private final OrderChannel channel;
    private final OrderSender sender;
    private final OrderTaker taker;
    private final ArrayBlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(CAPACITY);
    private int lastRefused = NOBODY;
    private volatile boolean closed;

    PassedOrders(
            PoolConfig pool,
            int self,
            long incarnation,
            PoolKeys keys,
            HeartbeatChannel heartbeat,
            Host host,
            LongSupplier clock,
            BoundedLog log) {
        this.host = host;
        this.clock = clock;
        this.log = log;
        codec = new OrderCodec(pool, self, keys);
        channel = new OrderChannel(heartbeat, this::onDatagram);
        sender = new OrderSender(
                self,
                incarnation,
                index -> pool.host(index).name(),
                pool.timings().heartbeatTimeoutNanos(),
                this::send,
                new OrderSender.Outcome() {
                    @Override
                    public void answer(long id, CommandResult result) {
                        host.answer(id, result);
                    }

                    @Override
                    public void carryOutHere(long id, PoolCommand order) {
                        host.giveAgain(id, order);
                    }
                });
        taker = new OrderTaker(incarnation, this::send, this::carryOut);
        DaemonThreads.start("liveset-orders-" + pool.host(self).name(), this::run);
    }

    /** The heartbeat channel with the orders taken out. */
    HeartbeatChannel channel() {
        return channel;
    }

    /** Passes on what this host's agent has not done; returns false when there is no room. On any thread. */
    boolean pass(long id, PoolCommand order, CommandResult refusal, long untilNanos) {
        return tasks.offer(() -> sender.pass(clock.getAsLong(), id, order, refusal, untilNanos));
    }

    private void onDatagram(int sourceHost, ByteBuffer datagram) {
        if (tasks.remainingCapacity() > FOR_COMMANDS) {
            ByteBuffer copy = ByteBuffer.allocate(datagram.remaining());
            copy.put(datagram.duplicate()).flip();
            boolean unused = tasks.offer(() -> take(sourceHost, codec.decode(copy, sourceHost)));
        }
    }

    private void take(int sourceHost, OrderMessage message) {
        if (message == null) {
            if (sourceHost != lastRefused) { // A flood of them is logged once.
                lastRefused = sourceHost;
                log.warn("An order for the pool from " + (sourceHost < 0 ? "a stranger" : "host index " + sourceHost)
                        + " was dropped: it is damaged, of another pool, or signed with another key.");
            }
        } else if (message.isOrder()) {
            taker.onOrder(clock.getAsLong(), message);
        } else {
            sender.onAnswer(clock.getAsLong(), message);
        }
    }

    private void carryOut(OrderMessage order) {
        var unused = host.carryOut(order.order())
                .thenAccept(result -> tasks.offer(() -> taker.finished(clock.getAsLong(), order, result)));
    }

    private void send(OrderMessage message) {
        channel.sendOrder(message.to(), codec.encode(message));
    }

    private void run() {
        while (!closed) {
            try {
                Runnable task = sender.isIdle() ? tasks.take() : tasks.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                if (task != null) {
                    task.run();
                }
                sender.advance(clock.getAsLong(), host.status());
            } catch (InterruptedException e) {
                // Liveset never interrupts this thread; keep passing orders.
            } catch (RuntimeException e) {
                log.error("An order for the pool could not be passed on.", e);
            }
        }
        codec.close();
    }

    /** Ends the thread. The host ends too, and answers the orders that still wait. */
    @Override
    public void close() {
        closed = true;
        boolean unused = tasks.offer(() -> {});
    }
}
