package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process that takes over can be online before it has read its journal. That must not make old events new. */
class JournalAfterTakeoverTest {
    private static final Duration PAUSE = Duration.ofSeconds(10);

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2", "h3"})
    void shouldGiveNewReadersOnlyNewEvents(String host) {
        // In a pool made this way, a process reads its journal only when the test asks for it.
        try (TestPool pool = TestPool.of(SimPools.fast(3), SimSettings.calm(), 1)
                .migrateLive(Duration.ofSeconds(1))
                .start()) {
            pool.hosts().forEach(each -> each.member().journal().cursor());
            UUID vm = pool.startVm("db", "h1");
            pool.await(pool.member(host)
                            .operations()
                            .migrate(vm, pool.host("h2").id())
                            .done())
                    .orThrow();
            pool.run(PAUSE);

            pool.play("restart-agent " + host + " for 0.5").run(PAUSE);
            Journal journal = pool.member(host).journal();
            List<JournalEvent> heard = new ArrayList<>();
            List<JournalEvent> followed = new ArrayList<>();
            journal.addListener(heard::add);
            journal.follow(journal.cursor(), (events, cursor) -> followed.addAll(events));
            pool.run(PAUSE);
            pool.await(pool.member(host).operations().stop(vm).done()).orThrow();
            pool.run(PAUSE);

            assertEquals(List.of(JournalEvent.Type.VM_STOPPED), ofVms(heard));
            assertEquals(List.of(JournalEvent.Type.VM_STOPPED), ofVms(followed));
            assertTrue(ofVms(journal.after(0)).contains(JournalEvent.Type.VM_MIGRATED));
        }
    }

    private static List<JournalEvent.Type> ofVms(List<JournalEvent> events) {
        return events.stream()
                .filter(JournalEvent.VmEvent.class::isInstance)
                .map(JournalEvent::type)
                .toList();
    }
}
