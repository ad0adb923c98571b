package dev.liveset.sim;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.member.Journal;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolView;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Passes each call of {@link TestPool#client} to the best running member. */
final class AnyHost {
    private final TestPool pool;
    private final Journal journal = new RoamingJournal(this);

    private AnyHost(TestPool pool) {
        this.pool = pool;
    }

    static Pool of(TestPool pool) {
        return new AnyHost(pool).client(UnaryOperator.identity());
    }

    TestPool pool() {
        return pool;
    }

    @SuppressWarnings("unchecked")
    private Pool client(UnaryOperator<Member> origin) {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "as" -> client(member -> member.as((String) arguments[0]));
            case "journal" -> journal;
            case "watch" ->
                new RoamingWatch(
                        this, (Duration) arguments[0], (BiConsumer<Optional<PoolView>, PoolView>) arguments[1]);
            default ->
                call(method, method.getDeclaringClass() == Object.class ? this : origin.apply(best()), arguments);
        };
        return (Pool) Proxy.newProxyInstance(Pool.class.getClassLoader(), new Class<?>[] {Pool.class}, handler);
    }

    private static Object call(Method method, Object target, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Returns the members that are in the pool and can answer. */
    List<Member> online() {
        return pool.hosts().stream()
                .filter(host -> host.isRunning() && !host.standsStill())
                .map(TestHost::member)
                .filter(member -> member.state() == MemberState.ONLINE)
                .toList();
    }

    Member best() {
        Stream<Member> running =
                pool.hosts().stream().filter(TestHost::isRunning).map(TestHost::member);
        return Stream.concat(online().stream(), running)
                .findFirst()
                .orElseThrow(() -> LivesetException.refused(Reason.UNREACHABLE, "No host is running.", null));
    }
}
