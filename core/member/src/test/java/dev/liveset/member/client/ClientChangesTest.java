package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.StatefilePlace;
import dev.liveset.VmId;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Member;
import dev.liveset.member.PoolClient;
import dev.liveset.member.TestMachine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client changes the hosts, networks and statefile of two real members. The VM db runs on the second. */
@Tag("slow")
@Timeout(90)
class ClientChangesTest {
    private static final UUID DB = new UUID(7, 1);

    @TempDir
    private Path root;

    private TestMachine first;
    private TestMachine second;
    private Member member;
    private Member other;
    private PoolClient client;

    @BeforeEach
    void start() throws IOException {
        first = new TestMachine(root, "h1", new UUID(1, 1));
        second = new TestMachine(root, "h2", new UUID(2, 2));
        TestMachine.format(root, List.of(first, second), TestMachine.TIMINGS, 20);
        member = first.builder().controlSocket().start();
        other = second.builder().join().join();
        member.joined().join();
        client = PoolClient.connect(root.resolve("h1")).as("alice");
        client.operations().tolerate(0).join().orThrow();
        client.operations().add(DB, "db", 64, Map.of()).join().orThrow();
        client.operations().start(DB, second.id).done().join().orThrow();
    }

    @AfterEach
    void stop() {
        client.close();
        other.close();
        member.close();
    }

    @Test
    void shouldMoveTheStatefileOnceAndOverwriteNothingElse() throws IOException {
        Path letter = Files.writeString(root.resolve("letter"), "Dear reader");
        Path next = root.resolve("next");
        assertRefused("not a statefile of this pool", client.moveStatefile(letter.toString(), 0));
        assertRefused("absolute path", client.moveStatefile("next", 0));
        assertRefused("is a directory", client.moveStatefile(root.toString(), 0));
        assertRefused("no directory", client.moveStatefile(root.resolve("a/b").toString(), 0));
        assertRefused(
                "already uses", client.moveStatefile(root.resolve("statefile").toString(), 0));
        assertRefused("cannot reduce", client.moveStatefile(next.toString(), 10));
        assertRefused("need not be replaced", client.replaceStatefile(next.toString(), 0, true));
        assertThrows(IllegalArgumentException.class, () -> client.moveStatefile(next.toString(), -1));
        assertEquals("Dear reader", Files.readString(letter));
        assertFalse(Files.exists(next));

        CompletableFuture<Void> moved = client.moveStatefile(next.toString(), 30);
        CompletableFuture<Void> repeated = client.moveStatefile(next.toString(), 0);
        moved.join();
        repeated.join();

        assertEquals(
                new StatefilePlace(next.toString(), 30),
                member.config().edition().statefile());
        assertEquals(next.toString(), client.view().join().statefile().orElseThrow());
        assertStillWorks("change the statefile");
    }

    @Test
    void shouldReplaceADeletedStatefileWithOneOfTheSameSize() throws IOException {
        Path next = root.resolve("next");
        Files.delete(root.resolve("statefile"));

        client.replaceStatefile(next.toString(), 0, false).join();

        assertEquals(
                new StatefilePlace(next.toString(), 20),
                member.config().edition().statefile());
        assertStillWorks("replace the lost statefile");
    }

    @Test
    void shouldAddAndRemoveANetwork() {
        InetSocketAddress one = new InetSocketAddress("127.0.0.2", first.address.getPort());
        InetSocketAddress two = new InetSocketAddress("127.0.0.2", second.address.getPort());
        assertRefused("Give one for h2", client.addNetwork(Map.of(first.id, one)));

        client.addNetwork(Map.of(first.id, one, second.id, two)).join();
        assertEquals(List.of(second.address, two), host(second).addresses());
        client.removeNetwork(one).join();

        assertEquals(List.of(second.address), host(second).addresses());
        assertStillWorks("remove a heartbeat network");
    }

    @Test
    void shouldEmptyAHostAndGiveItsPlaceToAnotherMachine() {
        TestMachine spare = new TestMachine(root, "h3", second.id);
        client.operations()
                .enterMaintenance(second.id, MaintenanceOptions.NONE)
                .join()
                .orThrow();
        assertEquals(Set.of(VmId.of(DB)), first.running);
        other.close();

        client.replace(second.id, spare.name, spare.address).join();
        other = spare.builder().join().join();
        client.operations().awaitReturn(spare.id).join().orThrow();
        assertEquals("h3", host(spare).name());

        assertEquals(Set.of(), client.leaveForReboot(spare.id).join());
        assertFalse(host(spare).isLive());
        assertTrue(client.metrics().join().endsWith("# EOF\n"));
    }

    private HostView host(TestMachine machine) {
        return client.view().join().host(machine.id).orElseThrow();
    }

    private void assertStillWorks(String command) {
        assertEquals(
                List.of("start"),
                second.history.stream().filter(step -> !step.equals("disarm")).toList());
        client.operations().stop(DB).done().join().orThrow();
        assertTrue(client.journal().history().stream()
                .anyMatch(event -> event instanceof JournalEvent.CommandEvent given
                        && given.origin().equals("alice")
                        && given.message().contains(command + ". Done.")));
    }

    private static void assertRefused(String why, CompletableFuture<?> call) {
        LivesetException failure = assertInstanceOf(
                LivesetException.class,
                assertThrows(CompletionException.class, call::join).getCause());
        assertTrue(failure.getMessage().contains(why), failure::getMessage);
        assertFalse(failure.isOutcomeUnknown());
    }
}
