package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new client whose first host has been retired to another pool. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnnamedClientTest {
    private Member office;
    private Member lab;

    @BeforeAll
    void start(@TempDir Path one, @TempDir Path other) {
        CompletableFuture<Member> first = join(one, "office");
        lab = join(other, "lab").join();
        office = first.join();
    }

    private static CompletableFuture<Member> join(Path root, String pool) {
        return new TestMachine(root, "h", UUID.randomUUID())
                .builder()
                .createIfMissing(pool, TestMachine.TIMINGS, 20)
                .join();
    }

    @AfterAll
    void stop() {
        office.close();
        lab.close();
    }

    private static PoolClient.Transport to(Member member) {
        return request -> member.answer(request).get();
    }

    private static CommandResult add(Pool pool) {
        UUID vm = UUID.randomUUID();
        return pool.operations().add(vm, "vm-" + vm, 1, Map.of()).join();
    }

    @Test
    void shouldRefuseEveryCommandIfTheHostsBelongToDifferentPools() {
        for (PoolClient client : List.of(
                PoolClient.overAny(List.of(to(lab), to(office))),
                PoolClient.builder()
                        .hosts(() -> Map.of(1, to(lab), 2, to(office)))
                        .build())) {
            try (client) {
                for (CommandResult refused : List.of(add(client), add(client))) {
                    assertEquals(CommandResult.Status.REFUSED, refused.status());
                    assertTrue(refused.sentence().contains("belong to different pools"), refused::sentence);
                }
            }
        }
        assertEquals(List.of(), lab.view().join().vms());
    }

    @Test
    void shouldSkipTheOtherPoolOnceItIsGivenAName() {
        try (PoolClient client = PoolClient.overAny("office", List.of(to(lab), to(office)))) {
            add(client).orThrow();
        }
        assertEquals(List.of(), lab.view().join().vms());
    }

    @Test
    void shouldGiveCommandsWhileAHostIsDown() {
        PoolClient.Transport down = request -> {
            throw new IOException("connection refused");
        };
        try (PoolClient client = PoolClient.overAny(List.of(to(office), down, to(office)))) {
            assertEquals(CommandResult.Status.DONE, add(client).status());
        }
    }
}
