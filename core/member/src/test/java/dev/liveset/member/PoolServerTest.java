package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.support.RealWorld;
import dev.liveset.recovery.VmSpec;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests are text, so the compiler cannot tell that the server lacks a case, or calls the wrong method in one. */
class PoolServerTest {
    private static final UUID ID = new UUID(1, 1);
    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(UUID.class, ID),
            Map.entry(String.class, "text"),
            Map.entry(boolean.class, true),
            Map.entry(int.class, 1),
            Map.entry(long.class, 1L),
            Map.entry(List.class, List.of("line")),
            Map.entry(Map.class, Map.of("key", "value")),
            Map.entry(VmSpec.class, VmSpec.builder(ID, "db").memoryMib(1).build()),
            Map.entry(Consumer.class, (Consumer<VmSpec.Builder>) vm -> vm.memoryMib(2)),
            Map.entry(RebalancePlan.class, new RebalancePlan(List.of(), true, false, List.of())));

    static Stream<Method> operations() {
        return Stream.of(PoolOperations.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void shouldMakeTheSameCallForAClientAsForTheMember(Method operation) throws Exception {
        BlockingQueue<Method> calls = new LinkedBlockingQueue<>();
        PoolOperations recording = new PoolOperations(proxy(Operations.class, (self, method, arguments) -> {
            calls.add(method);
            return null;
        }));
        Pool member =
                proxy(Pool.class, (self, method, arguments) -> method.getName().equals("as") ? self : recording);
        PoolServer server = new PoolServer(member, new RealWorld());
        Object[] arguments =
                Stream.of(operation.getParameterTypes()).map(SAMPLES::get).toArray();

        try (PoolClient client =
                PoolClient.over(request -> server.answer(request).get())) {
            if (operation.getName().equals("admissionControl")) {
                var unused = recording.setPool("key", "value"); // It travels as a setting of the pool.
            } else {
                operation.invoke(recording, arguments);
            }
            operation.invoke(client.operations(), arguments);

            assertEquals(calls.remove(), calls.poll(20, TimeUnit.SECONDS));
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
