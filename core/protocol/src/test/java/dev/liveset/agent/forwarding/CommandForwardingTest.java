package dev.liveset.agent.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.PoolStatusBuilder;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.CommandPacket.State;
import dev.liveset.recovery.table.CommandPacket.Ticket;
import dev.liveset.recovery.table.PoolCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders between hosts whose clocks, network and agents the test plays. */
class CommandForwardingTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long T1 = 2 * SECOND;
    private static final CommandResult REFUSAL = new CommandResult(Status.NOT_MASTER, "No host is master.");
    private static final PoolCommand ORDER = new PoolCommand.EnableHa(true);

    private final List<CommandPacket> sent = new ArrayList<>();
    private final Map<Long, CommandResult> answers = new HashMap<>();
    private boolean losesPackets;
    private final CommandSender sender = sender(0, 100, now -> losesPackets, sent::add, answers);

    private static CommandSender sender(
            int self,
            long incarnation,
            LongPredicate losesPackets,
            Consumer<CommandPacket> network,
            Map<Long, CommandResult> answers) {
        return new CommandSender(
                self,
                incarnation,
                host -> "h" + host,
                T1,
                losesPackets,
                network,
                (id, result) -> assertNull(answers.put(id, result), "answered twice"));
    }

    /** Gives a command at time 0 on a host that is not master. */
    private void pass(long id, long untilNanos) {
        assertTrue(sender.add(0, id, ORDER, untilNanos, status(0, -1)));
        sender.onOwnAnswer(0, new Effect.AnswerCommand(id, REFUSAL, ORDER));
    }

    /** Gives commands 1 to {@code count}, and has host 1 begin them all. Returns them as they were sent with a ticket. */
    private List<CommandPacket> begin(int count) {
        List<CommandPacket> begun = new ArrayList<>();
        for (long id = 1; id <= count; id++) {
            pass(id, 30 * SECOND);
        }
        sender.advance(0, status(0, 1));
        answer(0, State.NEEDS_TICKET, "");
        while (begun.size() < count) {
            begun.add(last());
            answer(0, State.UNDER_WAY, "");
        }
        return begun;
    }

    private static PoolStatus status(int self, int master) {
        return status(self, master, 0b111, 0b111);
    }

    private static PoolStatus status(int self, int master, long liveset, long heard) {
        return PoolStatusBuilder.ofLiveset(liveset)
                .host(self)
                .hbdomain(heard)
                .master(master)
                .weight(1)
                .planExistsFor(-1)
                .build();
    }

    private CommandPacket last() {
        return sent.get(sent.size() - 1);
    }

    private void answer(long now, State state, String sentence) {
        sender.onAnswer(now, last().answer(new Ticket(7, now), state, sentence));
        sender.advance(now, status(0, 1));
    }

    @Test
    void shouldWaitForAMasterAndAskItForATicketFirst() {
        pass(1, 30 * SECOND);
        sender.advance(0, null);
        sender.advance(SECOND, status(0, -1));
        assertEquals(List.of(), sent);
        sender.advance(2 * SECOND, status(0, 1));
        assertEquals(List.of(CommandPacket.of(0, 1, 100, 1, Ticket.NONE, ORDER)), sent);
        answer(2 * SECOND, State.NEEDS_TICKET, "");
        assertEquals(CommandPacket.of(0, 1, 100, 1, new Ticket(7, 2 * SECOND), ORDER), last());
        answer(3 * SECOND, State.DONE, "");
        assertEquals(Map.of(1L, CommandResult.OK), answers);
        assertTrue(sender.isIdle());
        answer(4 * SECOND, State.REFUSED, "late");
    }

    @Test
    void shouldKeepAskingASilentMasterUntilTheDeadlineWhilePacketsAreLost() {
        losesPackets = true;
        pass(1, 30 * SECOND);
        for (long now = 0; now < 30 * SECOND; now += SECOND / 10) {
            sender.advance(now, status(0, 1));
        }
        assertEquals(Map.of(), answers);
        sender.advance(30 * SECOND, status(0, 1));
        assertEquals(Status.NOT_MASTER, answers.get(1L).status());
    }

    @Test
    void shouldSayAsBeforeWhomToAskWhereTheMasterTakesNoOrders() {
        pass(1, 30 * SECOND);
        long now = 0;
        for (; answers.isEmpty(); now += SECOND / 10) {
            sender.advance(now, status(0, 1));
        }
        assertTrue(now <= 5 * SECOND, "after " + now);
        assertEquals(
                new CommandResult(
                        Status.NOT_MASTER,
                        "Ask the master, h1. It has not answered; if it runs an older release, upgrade it first."),
                answers.get(1L));
        assertTrue(sent.stream().allMatch(order -> order.ticket().equals(Ticket.NONE)));
    }

    @Test
    void shouldWaitOnForTheNextMasterWhenTheSilentOneIsNotHeardEither() {
        pass(1, 30 * SECOND);
        for (long now = 0; now < 20 * SECOND; now += SECOND / 10) {
            sender.advance(now, status(0, 1, 0b111, 0b101));
        }
        assertEquals(Map.of(), answers);
        sender.advance(20 * SECOND, status(0, 2, 0b101, 0b101));
        assertEquals(2, last().to());
        sender.advance(30 * SECOND, status(0, -1));
        assertEquals(Map.of(1L, REFUSAL), answers);
    }

    @Test
    void shouldPassACommandToTheSuccessorOfAMasterThatEndsWhileItIsAsked() {
        CommandReceiver leaving = new CommandReceiver(7, answer -> sender.onAnswer(0, answer), order -> {});
        pass(1, 30 * SECOND);
        sender.advance(0, status(0, 1));
        leaving.onCommand(0, last(), false);
        sender.advance(SECOND, status(0, 1));

        sender.advance(2 * SECOND, status(0, 2, 0b101, 0b101));

        assertEquals(Map.of(), answers);
        assertEquals(2, last().to());
    }

    @Test
    void shouldNotSendTheOperatorToAMasterThatIsOffline() {
        pass(1, 5 * SECOND);
        sender.advance(0, status(0, 1, 0b111, 0b101));
        sender.advance(5 * SECOND, status(0, 1, 0b111, 0b101));
        assertEquals(Status.NOT_MASTER, answers.get(1L).status());
        assertTrue(answers.get(1L).sentence().startsWith("The master, h1, is offline"), answers::toString);
    }

    @Test
    void shouldTellAnUnknownOutcomeAsSuch() {
        CommandPacket first = begin(3).get(0);
        sender.onAnswer(1, first.answer(new Ticket(8, 0), State.NEEDS_TICKET, ""));
        assertEquals(Status.UNKNOWN, answers.get(1L).status(), "the master has another life and knows nothing of it");
        assertTrue(answers.get(1L).sentence().contains("h1 received the command and has restarted"));

        sender.advance(SECOND, status(0, 2, 0b101, 0b101));
        assertEquals(Status.UNKNOWN, answers.get(2L).status(), "the master was lost");
        assertEquals(Status.UNKNOWN, answers.get(3L).status());
    }

    @Test
    void shouldNotGiveUpAMasterThatIsStillAtIt() {
        pass(1, 5 * SECOND);
        sender.advance(0, status(0, 1));
        answer(0, State.NEEDS_TICKET, "");
        for (long now = 0; now < 40 * SECOND; now += SECOND) {
            answer(now, State.UNDER_WAY, "");
            sender.advance(now, status(0, 2));
        }
        assertEquals(Map.of(), answers);
        sender.advance(60 * SECOND, status(0, 2));
        assertEquals(Status.UNKNOWN, answers.get(1L).status());
    }

    @Test
    void shouldGiveTheOrderBackWhenThisHostBecomesMaster() {
        pass(1, 30 * SECOND);
        sender.advance(0, status(0, 1));
        assertFalse(sender.add(SECOND, 2, ORDER, 30 * SECOND, status(0, 0)), "a new command waits for its turn");
        assertEquals(1, sender.nextForAgent(SECOND, status(0, 0)).commandId());
        assertEquals(2, sender.nextForAgent(SECOND, status(0, 0)).commandId());
        assertNull(sender.nextForAgent(SECOND, status(0, 0)));
    }

    @Test
    void shouldHoldLaterCommandsUntilTheMasterHasBegunTheEarlierOne() {
        pass(1, 30 * SECOND);
        pass(2, 30 * SECOND);
        sender.advance(0, status(0, 1));
        answer(0, State.NEEDS_TICKET, "");
        sender.advance(SECOND, status(0, 1));
        assertEquals(
                List.of(1L, 1L, 1L), sent.stream().map(CommandPacket::number).toList());
        answer(SECOND, State.UNDER_WAY, "");
        assertEquals(CommandPacket.of(0, 1, 100, 2, new Ticket(7, SECOND), ORDER), last());
    }

    @Test
    void shouldNotRepeatACommandBehindALaterOneThatWasCarriedOut() {
        List<CommandPacket> begun = begin(2);
        sender.onAnswer(0, begun.get(0).answer(new Ticket(7, 0), State.NOT_MASTER, ""));
        sender.advance(SECOND, status(0, 2));
        sender.onAnswer(SECOND, begun.get(1).answer(new Ticket(7, 0), State.DONE, ""));
        assertNull(sender.nextForAgent(SECOND, status(0, 0)));
        sender.advance(SECOND, status(0, 2));
        assertEquals(Status.NOT_MASTER, answers.get(1L).status());
        assertTrue(sent.stream().noneMatch(order -> order.to() == 2));
    }

    @Test
    void shouldNotLetAnUnboundConfirmationWaitBehindOtherCommands() {
        begin(1);
        assertFalse(sender.add(0, 2, new PoolCommand.ConfirmHostDead(2), 30 * SECOND, status(0, 0)));
        assertEquals(Status.REFUSED, answers.get(2L).status());
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 50, 100})
    void shouldRepeatOnlyTheOldestCommandOftenWhileAMasterIsHeardAndDoesNotAnswer(long tickMillis) {
        begin(2);
        sender.advance(2 * SECOND, status(0, 1));
        sent.clear();
        for (long millis = 2000 + tickMillis; millis <= 3000; millis += tickMillis) {
            sender.advance(millis * 1_000_000, status(0, 1));
        }
        assertEquals(100, sent.stream().filter(packet -> packet.number() == 1).count());
        assertEquals(2, sent.stream().filter(packet -> packet.number() == 2).count());
    }

    @Test
    void shouldBoundWhatIsOnItsWayAtOnce() {
        List<CommandPacket> begun = begin(CommandSender.WINDOW);
        pass(CommandSender.WINDOW + 1, 30 * SECOND);
        sender.advance(0, status(0, 1));
        assertEquals(CommandSender.WINDOW, last().number());
        sender.onAnswer(0, begun.get(0).answer(new Ticket(7, 0), State.REFUSED, "no"));
        sender.advance(0, status(0, 1));
        assertEquals(CommandSender.WINDOW + 1, last().number());
    }

    @Test
    void shouldBeginAnOrderOnceAndOnlyWithAFreshTicketOfThisLife() {
        List<CommandPacket> begun = new ArrayList<>();
        CommandReceiver receiver = new CommandReceiver(7, sent::add, begun::add);
        CommandPacket order = CommandPacket.of(2, 0, 50, 1, Ticket.NONE, ORDER);
        receiver.onCommand(SECOND, order, true);
        assertEquals(State.NEEDS_TICKET, last().state());
        Ticket ticket = last().ticket();
        assertEquals(new Ticket(7, SECOND), ticket);
        CommandPacket withTicket = CommandPacket.of(2, 0, 50, 1, ticket, ORDER);
        receiver.onCommand(SECOND + CommandReceiver.TICKET_NANOS + 1, withTicket, true);
        receiver.onCommand(SECOND, CommandPacket.of(2, 0, 50, 1, new Ticket(6, SECOND), ORDER), true);
        receiver.onCommand(SECOND, CommandPacket.of(2, 0, 50, 1, new Ticket(7, 2 * SECOND), ORDER), true);
        assertEquals(List.of(), begun);

        receiver.onCommand(2 * SECOND, withTicket, true);
        receiver.onCommand(2 * SECOND, withTicket, true);
        assertEquals(State.UNDER_WAY, last().state());
        receiver.finished(3 * SECOND, withTicket, CommandResult.refused("no room"));
        receiver.onCommand(3 * SECOND, withTicket, true);
        assertEquals("no room", last().sentence());
        assertEquals(List.of(withTicket), begun);

        receiver.onCommand(3 * SECOND, CommandPacket.of(2, 0, 51, 1, ticket, ORDER), true);
        assertEquals(2, begun.size(), "another life of its giver counts anew");
        receiver.onCommand(3 * SECOND, CommandPacket.of(2, 0, 50, 2, ticket, ORDER), true);
        receiver.finished(3 * SECOND, withTicket, CommandResult.OK);
        assertEquals(2, begun.size(), "the former life orders nothing any more");
    }

    @Test
    @Tag("slow")
    void shouldCarryOutCommandsInOrderAndOnceAtMostWhateverNetworkAndMastersDo() {
        int done = 0;
        int unknown = 0;
        for (long seed = 0; seed < 300; seed++) {
            OrderWorld world = new OrderWorld(seed, true, 30);
            world.run(10, 6);
            done += world.count(Status.DONE);
            unknown += world.count(Status.UNKNOWN);
        }
        assertTrue(done > 1_000 && unknown > 100, "the world is neither dead nor tame: " + done + ", " + unknown);
    }

    @Test
    void shouldCarryOutAThousandCommandsWithinSeconds() {
        OrderWorld world = new OrderWorld(1, false, 0);
        world.run(1, 1_000);
        assertEquals(1_000, world.count(Status.DONE));
        assertTrue(world.now < 3 * SECOND, "after " + world.now);
    }

    @Test
    void shouldCarryOutAThousandCommandsWithinTheirPatienceWhenEveryFifthDatagramIsLost() {
        OrderWorld world = new OrderWorld(1, false, 20);
        world.run(1, 1_000);
        assertEquals(1_000, world.count(Status.DONE));
    }

    /** Host 0 gives numbered commands to a pool of three. In a wild world masters change, and datagrams come late. */
    private static final class OrderWorld {
        private static final int HOSTS = 3;
        private static final long MILLI = SECOND / 1_000;

        private record Later(long atNanos, long rank, Runnable what) {}

        /** A command in the queue of a host's agent. */
        private record Queued(int number, Consumer<CommandResult> answer) {}

        private final long seed;
        private final boolean isWild;
        private final int lossPercent;
        private final Random random;
        private final PriorityQueue<Later> later =
                new PriorityQueue<>(Comparator.comparingLong(Later::atNanos).thenComparingLong(Later::rank));
        private final Map<Long, CommandResult> answers = new HashMap<>();
        private final CommandSender sender = sender(0, 1, now -> false, this::deliver, answers);
        private final CommandReceiver[] takers = new CommandReceiver[HOSTS];
        private final List<ArrayDeque<Queued>> queues =
                List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
        private final List<Integer> carriedOut = new ArrayList<>();
        private long lastRank;
        private long lastIncarnation;
        private int given;
        private long now;
        private int master = 1;
        /** Host 0 learns late of other masters, but always knows whether it is master itself. */
        private int knownMaster = 1;

        OrderWorld(long seed, boolean isWild, int lossPercent) {
            this.seed = seed;
            this.isWild = isWild;
            this.lossPercent = lossPercent;
            random = new Random(seed);
            start(1);
            start(2);
        }

        int count(Status status) {
            return (int) answers.values().stream()
                    .filter(answer -> answer.status() == status)
                    .count();
        }

        private void after(long nanos, Runnable what) {
            later.add(new Later(now + nanos, ++lastRank, what));
        }

        private void start(int host) {
            queues.get(host).clear();
            takers[host] = new CommandReceiver(
                    ++lastIncarnation,
                    this::deliver,
                    order -> queue(host, order.command(), result -> takers[host].finished(now, order, result)));
        }

        private void queue(int host, PoolCommand order, Consumer<CommandResult> answer) {
            if (master == host) {
                queues.get(host).add(new Queued(((PoolCommand.SetHostFailuresToTolerate) order).target(), answer));
            } else {
                answer.accept(REFUSAL);
            }
        }

        private void giveToOwnAgent(long id, PoolCommand order) {
            queue(
                    0,
                    order,
                    result -> sender.onOwnAnswer(
                            now, new Effect.AnswerCommand(id, result, result.equals(REFUSAL) ? order : null)));
        }

        private void deliver(CommandPacket message) {
            for (int copy = isWild ? random.nextInt(3) : 0; copy >= 0; copy--) {
                long latest = !isWild ? MILLI : random.nextInt(10) == 0 ? 20 * SECOND : 100 * MILLI;
                if (random.nextInt(100) >= lossPercent) {
                    after(random.nextLong(latest), () -> {
                        if (message.isCommand()) {
                            takers[message.to()].onCommand(now, message, master == message.to());
                        } else {
                            sender.onAnswer(now, message);
                        }
                    });
                }
            }
        }

        /** The master writes its table. */
        private void write() {
            while (master >= 0 && !queues.get(master).isEmpty()) {
                carryOut(queues.get(master).poll(), CommandResult.OK);
            }
            after(isWild ? random.nextLong(SECOND) : 100 * MILLI, this::write);
        }

        private void carryOut(Queued command, CommandResult result) {
            carriedOut.add(command.number());
            command.answer().accept(result);
        }

        private void changeMaster() {
            if (master >= 0) {
                ArrayDeque<Queued> queue = queues.get(master);
                while (!queue.isEmpty() && random.nextBoolean()) {
                    carryOut(queue.poll(), new CommandResult(Status.UNKNOWN, ""));
                }
                while (!queue.isEmpty()) {
                    queue.poll().answer().accept(REFUSAL);
                }
            }
            master = random.nextInt(HOSTS + 1) - 1;
            knownMaster = master == 0 ? 0 : knownMaster == 0 ? -1 : knownMaster;
            after(random.nextLong(SECOND), () -> knownMaster = master);
            if (random.nextInt(10) == 0) {
                start(1 + random.nextInt(HOSTS - 1));
            }
            after(random.nextLong(random.nextBoolean() ? 100 * MILLI : 4 * SECOND), this::changeMaster);
        }

        private void give(int count) {
            for (int i = 0; i < count; i++) {
                PoolCommand order = new PoolCommand.SetHostFailuresToTolerate(++given);
                if (sender.add(now, given, order, now + 30 * SECOND, status(0, knownMaster))) {
                    giveToOwnAgent(given, order);
                }
            }
        }

        private void tick() {
            after(CommandSender.FIRST_REPEAT_NANOS, this::tick);
        }

        void run(int bursts, int burstSize) {
            for (int burst = 0; burst < bursts; burst++) {
                after(isWild ? random.nextLong(30 * SECOND) : 0, () -> give(burstSize));
            }
            tick();
            write();
            if (isWild) {
                changeMaster();
            }
            while (answers.size() < bursts * burstSize && now < 300 * SECOND) {
                Later next = later.poll();
                now = next.atNanos();
                next.what().run();
                PoolStatus status = status(0, knownMaster);
                Event.CommandGiven own;
                while ((own = sender.nextForAgent(now, status)) != null) {
                    giveToOwnAgent(own.commandId(), ((Command.ForPool) own.command()).command());
                }
                sender.advance(now, status);
            }
            check();
        }

        private void check() {
            assertEquals(given, answers.size(), "seed " + seed + ": every command is answered");
            assertEquals(carriedOut.stream().distinct().sorted().toList(), carriedOut, "seed " + seed);
            answers.forEach((id, answer) -> assertTrue(
                    answer.status() == Status.UNKNOWN
                            || carriedOut.contains(id.intValue()) == (answer.status() == Status.DONE),
                    () -> "seed " + seed + ", command " + id + ": " + answer));
        }
    }
}
