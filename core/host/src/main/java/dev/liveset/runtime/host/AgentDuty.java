package dev.liveset.runtime.host;

import dev.liveset.agent.step.Event;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.runtime.changes.DiskMessages;
import dev.liveset.runtime.commands.CommandChannel;
import dev.liveset.runtime.net.DatagramReader;
import dev.liveset.runtime.support.EventQueue;
import dev.liveset.runtime.threads.DaemonThreads;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * The agent's event loop. Each call runs one iteration, so an embedder can also drive it from its own thread. An
 * iteration handles the tick if it is due, then queued events and received datagrams, and executes each step's effects
 * in order. Anything thrown ends the agent, because a broken one must not keep feeding its watchdog.
 *
 * <p>Queued events get only a short time slice in each iteration. However many VMs and commands there are, ticks,
 * packets and statefile I/O wait for about one step at most.
 */
final class AgentDuty {
    static final long SLICE_NANOS = 2_000_000;
    /** Limits a slice if the clock is coarse or has stopped. */
    static final int EVENTS_PER_SLICE = 256;
    /** Normally more than all sources of urgent events have queued at one time. */
    private static final int URGENT_PER_SLICE = 8;
    /** After a command packet, the agent may want to repeat it sooner than the regular ticks would allow. */
    private static final long EXTRA_TICK_NANOS = 10_000_000L;

    private static final int EXTRA_TICKS = 20;

    private final AgentSteps agent;
    private final HeartbeatChannel channel;
    private final HeartbeatChannel.DatagramHandler datagrams = this::onDatagram;
    private final DatagramReader reader;
    private final EventQueue queue;
    private final CommandChannel orders;
    private final DiskMessages diskMessages;
    private final EffectRunner effects;
    private final LongSupplier clock;
    private final long tickNanos;
    private long nextTickNanos;
    private boolean begun;
    private boolean linkUp;
    /** How many more extra ticks the agent gets, and when the next one is due. */
    private int extraTicks;

    private long extraTickNanos;

    AgentDuty(
            AgentSteps agent,
            HeartbeatChannel channel,
            DatagramReader reader,
            EventQueue queue,
            CommandChannel orders,
            DiskMessages diskMessages,
            EffectRunner effects,
            LongSupplier clock,
            long tickNanos) {
        this.agent = agent;
        this.channel = channel;
        this.reader = reader;
        this.queue = queue;
        this.orders = orders;
        this.diskMessages = diskMessages;
        this.effects = effects;
        this.clock = clock;
        this.tickNanos = tickNanos;
    }

    /** Runs one iteration, waiting for datagrams until the next tick at most. Returns false if the agent has ended. */
    boolean work(long maxWaitNanos) {
        try {
            tickWhenDue();
            long waitNanos = Math.min(maxWaitNanos, workOneSlice());
            if (effects.goesOn()) {
                long untilTick = nextTickNanos - clock.getAsLong();
                channel.poll(datagrams, Math.max(0, Math.min(waitNanos, untilTick)));
            }
        } catch (RuntimeException | Error e) {
            onThrown(e);
        }
        return !effects.ended();
    }

    /** Executes the rest of a step that the simulator has paused. */
    void resume() {
        try {
            effects.resume();
            handleOwnEvents();
        } catch (RuntimeException | Error e) {
            onThrown(e);
        }
    }

    /** The agent takes no further step, however long the heap stays full. */
    private void onThrown(Throwable trouble) {
        while (true) {
            try {
                effects.onThrown(trouble);
                return;
            } catch (OutOfMemoryError e) {
                DaemonThreads.awaitMemory();
            }
        }
    }

    private void onDatagram(int sourceHost, ByteBuffer datagram) {
        Event event;
        if (orders.takes(datagram)) {
            event = orders.read(sourceHost, datagram);
        } else if (diskMessages.takes(datagram)) {
            event = diskMessages.read(sourceHost, datagram);
        } else {
            event = reader.read(sourceHost, datagram);
        }
        if (event != null) {
            handle(event);
        }
    }

    /** Returns how long the thread may wait before the next slice. */
    private long workOneSlice() {
        boolean hasBacklog = handleWaiting();
        if (hasBacklog) {
            handleUrgent();
            channel.wakeup(); // Needed by embedders that run an iteration only when the channel has data.
        }
        long waitNanos = tickForCommands();
        return hasBacklog ? 0 : waitNanos;
    }

    /** Returns how long the thread may wait before the next extra tick. */
    private long tickForCommands() {
        if (orders.wasUsed()) {
            extraTicks = EXTRA_TICKS;
            extraTickNanos = clock.getAsLong() + EXTRA_TICK_NANOS;
        } else if (extraTicks > 0 && clock.getAsLong() - extraTickNanos >= 0) {
            extraTicks--;
            extraTickNanos = clock.getAsLong() + EXTRA_TICK_NANOS;
            handle(Event.Tick.INSTANCE);
        }
        return extraTicks > 0 ? extraTickNanos - clock.getAsLong() : Long.MAX_VALUE;
    }

    /** Returns true if events are still queued at the end of the slice. */
    private boolean handleWaiting() {
        Event event = nextWaiting();
        long beganNanos = event == null ? 0 : clock.getAsLong();
        for (int count = 1; event != null; count++) {
            handle(event);
            if (count == EVENTS_PER_SLICE || clock.getAsLong() - beganNanos >= SLICE_NANOS) {
                return true;
            }
            event = nextWaiting();
        }
        return false;
    }

    private Event nextWaiting() {
        return effects.goesOn() ? queue.take() : null;
    }

    private void handleUrgent() {
        for (int count = 0; count < URGENT_PER_SLICE && effects.goesOn(); count++) {
            Event event = queue.takeUrgent();
            if (event == null) {
                return;
            }
            handle(event);
        }
    }

    private void tickWhenDue() {
        long now = clock.getAsLong();
        if (begun && now - nextTickNanos < 0) {
            return;
        }
        boolean carrier = channel.linkUp();
        if (!begun || carrier != linkUp) {
            linkUp = carrier;
            handle(new Event.LinkChanged(carrier));
        }
        long lateNanos = begun ? now - nextTickNanos : 0;
        begun = true;
        nextTickNanos = now + tickNanos;
        handle(Event.Tick.INSTANCE);
        effects.onTick(now, lateNanos);
    }

    private void handle(Event event) {
        if (effects.goesOn()) {
            effects.carryOut(agent.step(clock.getAsLong(), event));
            handleOwnEvents();
        }
    }

    private void handleOwnEvents() {
        for (Event own = nextOwn(); own != null; own = nextOwn()) {
            effects.carryOut(agent.step(clock.getAsLong(), own));
        }
    }

    private Event nextOwn() {
        return effects.goesOn() ? effects.nextOwnEvent() : null;
    }
}
