package dev.liveset.member.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HungReadTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<CompletableFuture<String>> attempts = new ArrayList<>();
    private long nowNanos;
    private String mounts = "old";

    private final MemberWorld world = (MemberWorld) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {MemberWorld.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("schedule")) {
                    tasks.add((Runnable) arguments[1]);
                }
                return nowNanos;
            });

    private final CompletableFuture<String> result = HungRead.start(world, () -> mounts, () -> {
        attempts.add(new CompletableFuture<>());
        return attempts.get(attempts.size() - 1);
    });

    private void pass(int seconds) {
        for (int second = 0; second < seconds && !tasks.isEmpty(); second++) {
            nowNanos += 1_000_000_000L;
            tasks.remove().run();
        }
    }

    @Test
    void shouldTryRarelyButAtOnceAfterARemount() {
        pass(3600);
        assertEquals(7, attempts.size());
        mounts = "new";
        pass(1);
        attempts.get(7).complete("read");
        pass(3);
        assertEquals("read", result.getNow(null));
        assertTrue(tasks.isEmpty());
    }

    @Test
    void shouldStopWhenTheMemberHasEnded() {
        mounts = null;
        pass(1);
        assertTrue(tasks.isEmpty());
    }
}
