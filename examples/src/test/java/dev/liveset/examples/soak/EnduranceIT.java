package dev.liveset.examples.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CliPool;
import dev.liveset.examples.LocalHost;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Looks for leaks in a daemon that stays up, as shipped, among commands, clients, scrapes and the failovers of two other
 * hosts. {@code -Dliveset.endurance.minutes} sets how long it measures. The heap rises and falls as the journal is
 * trimmed, so each third of the run should span several rounds.
 */
@Tag("release")
@Timeout(value = 24, unit = TimeUnit.HOURS)
class EnduranceIT {
    private static final int VMS = 200;
    private static final Duration ROUND = Duration.ofMinutes(3);
    private static final int PORT = 21996;

    /** Each command leaves at least one entry in the journal, which is trimmed at 12,000. */
    private static final int COMMANDS_TO_FILL = 12_000;

    private static final int BATCH = 40;

    /** How far the last third of the run may exceed the third before it: threads and buffers come and go. */
    private static final double SLACK = 1.1;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Random random = new Random(1);
    private final List<UUID> vms = new ArrayList<>();
    private CliPool pool;
    private int added;

    @BeforeEach
    void startThePool() throws Exception {
        pool = new CliPool(directory);
        pool.startAsShipped("balanced", "--page", String.valueOf(PORT));
        try (PoolClient client = pool.client()) {
            while (vms.size() < VMS) {
                add(client.operations()).get().orThrow();
            }
            for (UUID vm : vms) {
                client.operations().start(vm).written().get().orThrow();
            }
        }
        pool.awaitView("all VMs run", EnduranceIT::runsAll);
    }

    @AfterEach
    void endTheHosts() throws Exception {
        pool.end();
    }

    @Test
    void shouldLevelOff() throws Exception {
        fillTheJournal();
        List<Map<String, Long>> samples = new ArrayList<>();
        long rounds = Duration.ofMinutes(Long.getLong("liveset.endurance.minutes", 54))
                .dividedBy(ROUND);
        Instant begun = Instant.now();
        for (int round = 1; round <= rounds; round++) {
            failOver(pool.hosts.get(1 + round % 2));
            int commands = work(begun.plus(ROUND.multipliedBy(round)));
            samples.add(Footprint.of(pool.hosts.get(0)));
            System.out.println("Round " + round + ", " + commands + " commands: " + samples.get(round - 1));
        }
        int third = samples.size() / 3;
        for (String amount : samples.get(0).keySet()) {
            List<Long> all = samples.stream().map(sample -> sample.get(amount)).toList();
            long before = most(all.subList(third, 2 * third));
            assertTrue(most(all.subList(2 * third, all.size())) <= before * SLACK, amount + " grows: " + all);
        }
    }

    /** The heap grows until the bounded histories are full. At the pace of the rounds, that would take hours. */
    private void fillTheJournal() throws Exception {
        try (PoolClient client = pool.client()) {
            for (int commands = 0; commands < COMMANDS_TO_FILL; commands += 2 * BATCH) {
                List<UUID> batch =
                        Stream.generate(() -> new UUID(1, ++added)).limit(BATCH).toList();
                commandEach(
                        batch, id -> client.operations().add(id, "vm" + id.getLeastSignificantBits(), 128, Map.of()));
                commandEach(batch, client.operations()::remove);
            }
        }
    }

    private static void commandEach(List<UUID> batch, Function<UUID, CompletableFuture<CommandResult>> command) {
        List<CompletableFuture<CommandResult>> results =
                batch.stream().map(command).toList();
        results.forEach(result -> result.join().orThrow());
    }

    private static boolean runsAll(PoolView view) {
        return view.vms().stream().allMatch(vm -> vm.state() == VmView.State.RUNNING);
    }

    private static long most(List<Long> amounts) {
        return amounts.stream().max(Long::compare).orElseThrow();
    }

    private CompletableFuture<CommandResult> add(PoolOperations operations) {
        UUID id = new UUID(1, ++added);
        vms.add(id);
        return operations.protect(
                VmSpec.builder(id, "vm" + added).memoryMib(128).build());
    }

    private void failOver(LocalHost victim) throws Exception {
        victim.powerOff();
        pool.awaitView(
                "the VMs of " + victim + " run elsewhere",
                view -> runsAll(view)
                        && view.host(victim.name).orElseThrow().vms().isEmpty()
                        && !view.host(victim.name).orElseThrow().isLive());
        victim.startDaemon();
        pool.awaitView(
                victim + " is back",
                view -> view.host(victim.name).orElseThrow().isLive());
    }

    /** Replaces and restarts VMs, each time through a new client. Returns the number of commands. */
    private int work(Instant end) throws Exception {
        int commands = 0;
        while (Instant.now().isBefore(end)) {
            try (PoolClient client = pool.client()) {
                client.journal().addListener(event -> {});
                PoolOperations operations = client.as("user " + added).operations();
                UUID old = vms.remove(random.nextInt(vms.size()));
                operations.stop(old).done().get().orThrow();
                operations.remove(old).get().orThrow();
                add(operations).get().orThrow();
                // The other two hosts get the new VMs, so that their failovers have something to move.
                String name = pool.hosts.get(1 + added % 2).name;
                UUID host = client.view().get().host(name).orElseThrow().id();
                operations.start(vms.get(VMS - 1), host).done().get().orThrow();
                operations.restart(vms.get(random.nextInt(VMS))).done().get().orThrow();
                commands += 5;
            }
            assertEquals(0, pool.hosts.get(0).ask("vm list").code());
            assertTrue(scrape("metrics").contains("liveset_"));
            assertTrue(scrape("picture").contains("vm" + added));
            pool.watch(Duration.ofSeconds(2));
        }
        return commands;
    }

    private static String scrape(String path) throws IOException {
        try (InputStream page =
                URI.create("http://localhost:" + PORT + "/" + path).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
