package dev.liveset.sim;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.Pool;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.function.UnaryOperator;

/** Passes each call of {@link TestPool#client} to the best running member. */
record AnyHost(TestPool pool, UnaryOperator<Member> origin) implements InvocationHandler {
    static Pool of(TestPool pool) {
        return new AnyHost(pool, UnaryOperator.identity()).proxy();
    }

    private Pool proxy() {
        return (Pool) Proxy.newProxyInstance(Pool.class.getClassLoader(), new Class<?>[] {Pool.class}, this);
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("as")) {
            return new AnyHost(pool, member -> member.as((String) arguments[0])).proxy();
        }
        try {
            return method.invoke(method.getDeclaringClass() == Object.class ? this : origin.apply(best()), arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private Member best() {
        return pool.hosts().stream()
                .filter(TestHost::isRunning)
                .map(TestHost::member)
                .min(Comparator.comparing(member -> member.state() != MemberState.ONLINE))
                .orElseThrow(() -> LivesetException.refused(Reason.UNREACHABLE, "No host is running.", null));
    }
}
