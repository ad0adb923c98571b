package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** However many callers want a view at once, a host takes only a few. */
class ManyViewsTest extends ShippedPool {
    private <T> Set<T> distinctResults(Supplier<CompletableFuture<T>> call) {
        List<CompletableFuture<T>> calls = Stream.generate(call).limit(200).toList();
        calls.get(0).cancel(false);
        calls.get(100).cancel(false);
        pass(1);
        Set<T> results = Collections.newSetFromMap(new IdentityHashMap<>());
        calls.stream().filter(one -> !one.isCancelled()).forEach(one -> results.add(one.getNow(null)));
        return results;
    }

    @Test
    void shouldEncodeOneViewForAllClients() {
        begin(3);
        Member member = pool.member("h2");
        for (int round = 0; round < 2; round++) {
            Set<String> replies = distinctResults(() -> member.answer("view"));

            assertEquals(1, replies.size());
            assertTrue(replies.iterator().next().startsWith("0\npool\t"));
        }
    }

    @Test
    void shouldLetCostlyQuestionsTakeTurnsAndRefuseThoseBeyondTheQueue() {
        begin(3);
        Member member = pool.member("h2");
        // The question without its host is invalid, and must give its turn back too.
        for (String question : List.of("host risks", "vm export", "rebalance")) {
            List<CompletableFuture<String>> replies = Stream.generate(
                            () -> member.answer("call\t" + question + "\tpool-generation="))
                    .limit(300)
                    .toList();
            pass(10);

            assertEquals(
                    Map.of(question.equals("host risks") ? "invalid" : "answered", 260L, "busy", 40L),
                    replies.stream()
                            .map(reply -> reply.getNow(""))
                            .map(text -> text.startsWith("0")
                                    ? "answered"
                                    : text.startsWith("2") ? "invalid" : text.contains("BUSY") ? "busy" : text)
                            .collect(Collectors.groupingBy(word -> word, Collectors.counting())));
        }
    }

    @Test
    void shouldShareViewsAmongTheCallersOfAMember() {
        begin(3);
        for (int round = 0; round < 5; round++) {
            Set<PoolView> views = distinctResults(pool.member("h2")::view);

            assertEquals(4, views.size());
            assertTrue(views.stream().noneMatch(PoolView::isStale));
        }
    }
}
