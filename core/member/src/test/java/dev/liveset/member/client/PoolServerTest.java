package dev.liveset.member.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.RebalancePlan;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.RealWorld;
import dev.liveset.member.support.TrackedOrder;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.VmOrder;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests are text, so the compiler cannot tell that the server lacks a case, or calls the wrong method in one. */
class PoolServerTest {
    private static final UUID ID = new UUID(1, 1);
    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(UUID.class, ID),
            Map.entry(String.class, "text"),
            Map.entry(PoolConfig.Policy.class, PoolConfig.Policy.MAJORITY),
            Map.entry(Timings.class, TimingPresets.fast()),
            Map.entry(MaintenanceOptions.class, MaintenanceOptions.NONE.withAnyway(true)),
            Map.entry(boolean.class, true),
            Map.entry(int.class, 1),
            Map.entry(long.class, 1L),
            Map.entry(List.class, List.of("line")),
            Map.entry(Map.class, Map.of("key", "value")),
            Map.entry(VmSpec.class, VmSpec.builder(ID, "db").memoryMib(1).build()),
            Map.entry(Consumer.class, (Consumer<VmSpec.Builder>) vm -> vm.memoryMib(2)),
            Map.entry(RebalancePlan.class, new RebalancePlan(List.of(), false, true, false, List.of())));

    static Stream<Method> operations() {
        return Stream.of(PoolOperations.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void shouldMakeTheSameCallForAClientAsForTheMember(Method operation) throws Exception {
        BlockingQueue<String> sent = new LinkedBlockingQueue<>();
        BlockingQueue<String> relayed = new LinkedBlockingQueue<>();
        Object[] arguments = Stream.of(operation.getGenericParameterTypes())
                .map(type -> type.getTypeName().equals("java.util.List<java.util.UUID>")
                        ? List.of(ID)
                        : SAMPLES.get(type instanceof ParameterizedType generic ? generic.getRawType() : type))
                .toArray();

        // The server calls the operations of a second client, which must then send the same request.
        try (PoolClient relay = clientOf(new ClientOperations(null, ""), relayed);
                PoolClient client = clientOf(relay.operations(), sent)) {
            operation.invoke(client.operations(), arguments);

            assertEquals(sent.take(), relayed.poll(20, TimeUnit.SECONDS));
        }
    }

    private static PoolClient clientOf(PoolOperations operations, BlockingQueue<String> requests) {
        PoolServer server = serverOf(operations, new RealWorld());
        return PoolClient.over(request -> {
            requests.add(request);
            return server.answer(request).get();
        });
    }

    private static PoolServer serverOf(PoolOperations operations, MemberWorld world) {
        Map<String, Object> answers = Map.of("id", ID, "operations", operations);
        return new PoolServer(
                proxy(Pool.class, (self, method, arguments) -> answers.getOrDefault(method.getName(), self)),
                () -> true,
                () -> PoolIdentity.UNKNOWN,
                world);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns a server whose commands end when the test completes them. */
    private static PoolServer serverOf(BlockingQueue<CompletableFuture<CommandResult>> commands) {
        return serverOf(
                new ClientOperations(null, "") {
                    @Override
                    public CompletableFuture<CommandResult> poolOff() {
                        CompletableFuture<CommandResult> command = new CompletableFuture<>();
                        commands.add(command);
                        return command;
                    }
                },
                new RealWorld());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(60)
    @Tag("slow")
    void shouldWaitForAllOpenCommandsWithOneRequest(boolean refusesToWait) throws Exception {
        BlockingQueue<CompletableFuture<CommandResult>> commands = new LinkedBlockingQueue<>();
        PoolServer server = serverOf(commands);
        AtomicInteger requests = new AtomicInteger();
        try (PoolClient client = PoolClient.over(request -> {
            requests.incrementAndGet();
            return server.answer(refusesToWait ? request.replace("finished", "unknown") : request)
                    .get();
        })) {
            List<CompletableFuture<CommandResult>> results =
                    Stream.generate(client.operations()::poolOff).limit(30).toList();
            assertThrows(TimeoutException.class, () -> results.get(0).get(1, TimeUnit.SECONDS));
            assertTrue(refusesToWait || requests.get() <= 3 * results.size() + 5, requests::toString);

            for (int at = 0; at < results.size(); at++) {
                commands.take().complete(CommandResult.refused("No. " + at));
            }
            for (int at = 0; at < results.size(); at++) {
                assertEquals("No. " + at, results.get(at).get().sentence());
            }
        }
    }

    @Test
    @Timeout(60)
    void shouldEndAWaitWhenTheHostHasRestarted() throws Exception {
        PoolServer before = serverOf(new LinkedBlockingQueue<>());
        PoolServer after = serverOf(new LinkedBlockingQueue<>());
        AtomicInteger requests = new AtomicInteger();
        try (PoolClient client = PoolClient.over(request -> (requests.incrementAndGet() < 5 ? before : after)
                .answer(request)
                .get())) {
            assertEquals(
                    CommandResult.Status.UNKNOWN,
                    client.operations().poolOff().get().status());
        }
    }

    @Test
    void shouldForgetOldResultsButNoOpenCommand() {
        AtomicLong clock = new AtomicLong();
        Tickets tickets = new Tickets("t", clock::get);
        Tickets.Ticket open = new Tickets.Ticket(new CompletableFuture<>(), null, new CompletableFuture<>());
        Tickets.Ticket done = new Tickets.Ticket(completedFuture(List.of()), null, completedFuture(null));
        String first = tickets.keep(open);
        List<String> later = Stream.generate(() -> tickets.keep(done))
                .limit(2L * Tickets.FEWEST)
                .toList();
        assertEquals(done, tickets.find(later.get(0)));

        clock.set(Tickets.KEPT_NANOS);
        tickets.keep(done);

        assertEquals(open, tickets.find(first));
        assertEquals(done, tickets.find(later.get(later.size() - 1)));
        assertThrows(LivesetException.class, () -> tickets.find(later.get(Tickets.FEWEST)));
    }

    /** Returns a server whose orders are durable at once, and end within a limit of an hour, but no shorter one. */
    private static PoolServer serverOfOrders(MemberWorld world) {
        VmOrder order = new TrackedOrder(
                completedFuture(CommandResult.OK),
                (limit, mayEndEarly) -> completedFuture(
                        limit.toHours() > 0
                                ? CommandResult.OK
                                : new CommandResult(CommandResult.Status.UNKNOWN, "Not yet.")));
        return serverOf(
                new ClientOperations(null, "") {
                    @Override
                    public VmOrder start(UUID vm) {
                        return order;
                    }

                    @Override
                    public VmOrder stop(UUID vm) {
                        return order;
                    }
                },
                world);
    }

    @Test
    @Timeout(60)
    void shouldKeepAnOrderUntilAClientHasHadItsEnd() {
        AtomicLong clock = new AtomicLong();
        MemberWorld real = new RealWorld();
        PoolServer server = serverOfOrders(proxy(
                MemberWorld.class,
                (self, method, arguments) ->
                        method.getName().equals("nanoTime") ? clock.get() : method.invoke(real, arguments)));
        try (PoolClient client =
                PoolClient.over(request -> server.answer(request).get())) {
            VmOrder unasked = client.operations().start(ID);
            VmOrder slow = client.operations().start(ID);
            VmOrder ended = client.operations().start(ID);
            assertEquals("Not yet.", slow.done().join().sentence());
            ended.done(Duration.ofHours(1)).join().orThrow();

            for (int later = 0; later <= Tickets.FEWEST; later++) {
                clock.addAndGet(Tickets.KEPT_NANOS);
                client.operations().stop(ID).written().join().orThrow();
            }

            assertEquals(
                    List.of(CommandResult.Status.DONE, CommandResult.Status.DONE, CommandResult.Status.UNKNOWN),
                    Stream.of(unasked, slow, ended)
                            .map(order -> order.done(Duration.ofHours(1)).join().status())
                            .toList());
        }
    }

    @Test
    @Timeout(60)
    @Tag("slow")
    void shouldSendCommandsWhileTheHostOfEarlierOrdersIsSilent() throws Exception {
        PoolServer server = serverOfOrders(new RealWorld());
        AtomicBoolean isSilent = new AtomicBoolean();
        PoolClient.Transport sound = request -> server.answer(request).get();
        PoolClient.Transport first =
                request -> isSilent.get() ? new LinkedBlockingQueue<String>().take() : sound.exchange(request);
        try (PoolClient client = PoolClient.overAny(List.of(first, sound))) {
            VmOrder earlier = client.operations().start(ID);
            earlier.written().get().orThrow();
            isSilent.set(true);
            CompletableFuture<CommandResult> waiting = earlier.done();

            assertEquals(
                    CommandResult.OK,
                    client.operations().stop(ID).done(Duration.ofHours(1)).get());
            assertFalse(waiting.isDone());
        }
    }
}
