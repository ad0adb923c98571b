package dev.liveset.runtime;

import dev.liveset.HostSet;
import dev.liveset.agent.PoolStatus;
import dev.liveset.codec.OrderMessage;
import dev.liveset.codec.OrderTicket;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.PoolCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Passes orders for the pool to the master, and repeats each one until it is answered. Time is an argument. Used by one
 * thread.
 *
 * <p>An order first goes out without a ticket, so no host can begin it. Until this host sends it with a ticket, it is
 * certain that nothing was done, and another master may get the order. After that only an answer tells what became of
 * it. Without one the outcome is unknown (RECOVERY.md, "Orders").
 */
final class OrderSender {
    /** The largest span of numbers among the orders on their way; {@link OrderTaker} remembers more. */
    static final int WINDOW = 64;

    private static final long REPEAT_NANOS = 200_000_000L;
    private static final long REPEAT_SLOWLY_NANOS = 1_000_000_000L;
    /** After this silence the outcome is unknown. A live master answers every repeat, even of an order under way. */
    private static final long SILENCE_NANOS = 10_000_000_000L;
    /** Longer than an answer takes. */
    private static final long ANSWER_NANOS = 2_000_000_000L;

    private static final int NOBODY = -1;

    /** What becomes of the orders, by the ids that this host knows them by. */
    interface Outcome {
        void answer(long id, CommandResult result);

        /** This host has become master itself. */
        void carryOutHere(long id, PoolCommand order);
    }

    private static final class Passed {
        final long id;
        final PoolCommand order;
        final long untilNanos;
        CommandResult refusal;
        int to = NOBODY;
        long number;
        OrderTicket ticket = OrderTicket.NONE;
        /** Whether it was sent with a ticket, so that the host may have begun it. */
        boolean mayBeBegun;

        boolean isUnderWay;
        long heardNanos;
        long nextNanos;

        Passed(long id, PoolCommand order, CommandResult refusal, long untilNanos) {
            this.id = id;
            this.order = order;
            this.refusal = refusal;
            this.untilNanos = untilNanos;
        }
    }

    private final int self;
    private final long incarnation;
    private final IntFunction<String> names;
    private final long heartbeatTimeoutNanos;
    private final Consumer<OrderMessage> network;
    private final Outcome outcome;
    private final Map<Long, Passed> orders = new LinkedHashMap<>();
    private final TreeMap<Long, Passed> onTheirWay = new TreeMap<>();
    private long lastNumber;

    /**
     * @param names what operators call each host
     * @param heartbeatTimeoutNanos T1
     * @param network sends a message, or loses it; throws {@link IllegalArgumentException} when an order fits into none
     */
    OrderSender(
            int self,
            long incarnation,
            IntFunction<String> names,
            long heartbeatTimeoutNanos,
            Consumer<OrderMessage> network,
            Outcome outcome) {
        this.self = self;
        this.incarnation = incarnation;
        this.names = names;
        this.heartbeatTimeoutNanos = heartbeatTimeoutNanos;
        this.network = network;
        this.outcome = outcome;
    }

    /**
     * Takes an order of which this host's agent has done nothing.
     *
     * @param refusal why not
     * @param untilNanos until when a master must have taken it
     */
    void pass(long nowNanos, long id, PoolCommand order, CommandResult refusal, long untilNanos) {
        Passed passed = new Passed(id, order, refusal, untilNanos);
        passed.nextNanos = nowNanos;
        orders.put(id, passed);
    }

    boolean isIdle() {
        return orders.isEmpty();
    }

    /** @param status the newest status of this host, null before the first */
    void advance(long nowNanos, PoolStatus status) {
        for (Passed passed : new ArrayList<>(orders.values())) {
            if (passed.mayBeBegun) {
                await(nowNanos, passed, status);
            } else {
                lookForMaster(nowNanos, passed, status);
            }
        }
    }

    private void lookForMaster(long nowNanos, Passed passed, PoolStatus status) {
        int master = status == null || !status.online() ? NOBODY : status.master();
        if (nowNanos - passed.untilNanos >= 0) {
            end(passed, master == NOBODY || master == self ? passed.refusal : askThere(master));
        } else if (nowNanos - passed.nextNanos < 0) {
            return;
        } else if (master == self) {
            remove(passed);
            outcome.carryOutHere(passed.id, passed.order);
        } else if (master == NOBODY) {
            passed.nextNanos = nowNanos + REPEAT_NANOS;
        } else if (passed.to == master || begin(nowNanos, passed, master)) {
            boolean deaf = nowNanos - passed.heardNanos >= heartbeatTimeoutNanos + ANSWER_NANOS;
            if (deaf && HostSet.contains(status.hbdomain(), master)) {
                end(passed, askThere(master)); // The master lives but takes no orders, as in the first release.
            } else {
                send(nowNanos, passed);
            }
        }
    }

    /** Gives the order a new number for this host; returns false while too many are on their way. */
    private boolean begin(long nowNanos, Passed passed, int master) {
        onTheirWay.remove(passed.number);
        if (!onTheirWay.isEmpty() && lastNumber + 1 - onTheirWay.firstKey() >= WINDOW) {
            return false;
        }
        passed.to = master;
        passed.number = ++lastNumber;
        passed.ticket = OrderTicket.NONE;
        passed.heardNanos = nowNanos;
        onTheirWay.put(passed.number, passed);
        return true;
    }

    private void await(long nowNanos, Passed passed, PoolStatus status) {
        String host = names.apply(passed.to);
        boolean removed = status.online() && !HostSet.contains(status.liveset(), passed.to);
        if (removed || nowNanos - passed.heardNanos >= Math.max(SILENCE_NANOS, heartbeatTimeoutNanos + ANSWER_NANOS)) {
            end(passed, unknown("Host " + host + " got the order and does not answer any more"));
        } else if (nowNanos - passed.nextNanos >= 0) {
            send(nowNanos, passed);
        }
    }

    private void send(long nowNanos, Passed passed) {
        passed.nextNanos = nowNanos + (passed.isUnderWay ? REPEAT_SLOWLY_NANOS : REPEAT_NANOS);
        try {
            network.accept(
                    OrderMessage.order(self, passed.to, incarnation, passed.number, passed.ticket, passed.order));
            passed.mayBeBegun |= !passed.ticket.equals(OrderTicket.NONE);
        } catch (IllegalArgumentException e) {
            end(passed, CommandResult.refused("The order cannot be passed to the master: " + e.getMessage() + "."));
        }
    }

    /** Takes the answer of another host; one that is late or repeated changes nothing. */
    void onAnswer(long nowNanos, OrderMessage answer) {
        Passed passed = onTheirWay.get(answer.number());
        if (passed == null || answer.incarnation() != incarnation || answer.from() != passed.to) {
            return;
        }
        passed.heardNanos = nowNanos;
        switch (answer.state()) {
            case DONE -> end(passed, CommandResult.OK);
            case REFUSED -> end(passed, CommandResult.refused(answer.sentence()));
            case UNKNOWN -> end(passed, new CommandResult(Status.UNKNOWN, answer.sentence()));
            case UNDER_WAY -> passed.isUnderWay = true;
            case NOT_MASTER -> tryAgain(nowNanos, passed, answer.sentence());
            case NEEDS_TICKET -> takeTicket(nowNanos, passed, answer.ticket());
        }
    }

    private void tryAgain(long nowNanos, Passed passed, String sentence) {
        onTheirWay.remove(passed.number);
        passed.to = NOBODY;
        passed.mayBeBegun = false;
        passed.isUnderWay = false;
        passed.refusal = new CommandResult(Status.NOT_MASTER, sentence);
        passed.nextNanos = nowNanos + REPEAT_NANOS;
    }

    private void takeTicket(long nowNanos, Passed passed, OrderTicket ticket) {
        long life = passed.ticket.incarnation();
        if (passed.mayBeBegun && ticket.incarnation() > life) {
            end(passed, unknown("Host " + names.apply(passed.to) + " got the order and has restarted since"));
        } else if (ticket.incarnation() > life || ticket.incarnation() == life && isLater(ticket, passed.ticket)) {
            passed.ticket = ticket;
            send(nowNanos, passed);
        }
    }

    private static boolean isLater(OrderTicket ticket, OrderTicket former) {
        return ticket.nanos() - former.nanos() > 0;
    }

    private void end(Passed passed, CommandResult result) {
        remove(passed);
        outcome.answer(passed.id, result);
    }

    private void remove(Passed passed) {
        orders.remove(passed.id);
        onTheirWay.remove(passed.number);
    }

    private CommandResult askThere(int master) {
        return new CommandResult(Status.NOT_MASTER, "Ask the master, " + names.apply(master) + ".");
    }

    private static CommandResult unknown(String what) {
        return new CommandResult(
                Status.UNKNOWN, what + ", so it may be carried out or not; look before you repeat it.");
    }
}
