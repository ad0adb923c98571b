package dev.liveset.daemon.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.daemon.control.Verb;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Member;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whatever the daemon's commands do to the pool, a {@link PoolClient} can do too. */
@Tag("slow")
@Timeout(90)
class ClientCommandsTest {
    /** The methods that are about one member and its process, and so are not in {@link Pool}. */
    private static final Set<String> OF_THE_PROCESS = Set.of(
            "state",
            "problem",
            "knowsVms",
            "rejoin",
            "checkHandOver",
            "prepareHandOver",
            "handOver",
            "suspend",
            "keyStage",
            "statefileSigned",
            // A view has the same facts, but costs more.
            "config",
            "live",
            "master");

    private static final UUID NOBODY = new UUID(9, 9);
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9);

    /** Returns a client's calls for the command, or none if the command is about the daemon's process or machine. */
    private static List<Supplier<CompletableFuture<?>>> callsFor(Verb verb, Pool pool) {
        PoolOperations operations = pool.operations();
        return switch (verb) {
            case ALERT_TEST,
                    HOST_NAME,
                    HOST_HERE,
                    HOST_OTHER,
                    HOST_GUESTS,
                    HOST_PROCESS,
                    HOST_STAYING_OUT,
                    HOST_KEY,
                    HOST_TIMES,
                    HOST_AWAIT,
                    HOST_HAND_OVER -> List.of();
            case STATUS,
                    PROGRESS,
                    VM_LIST,
                    VM_SHOW,
                    VM_GET,
                    VM_FIND,
                    HOST_LIST,
                    HOST_NAMES,
                    HOST_GET,
                    HOST_FIND,
                    HA_MAX,
                    POOL_GET,
                    POOL_FIND,
                    POOL_MAX -> List.of(pool::view);
            case HOST_UNMOVABLE ->
                List.of(() -> pool.view().thenApply(view -> view.hosts().get(0).unmovableVms()));
            case WHY, EVENTS -> List.of(() -> CompletableFuture.supplyAsync(pool.journal()::history));
            case FATE -> List.of(() -> CompletableFuture.supplyAsync(() -> pool.fate(NOBODY)));
            case REBALANCE ->
                List.of(
                        operations::planRebalance,
                        () -> operations.planRebalance().thenCompose(operations::rebalance));
            case CONFIRM_DEAD -> List.of(() -> operations.confirmOff(NOBODY));
            case VM_ADD -> List.of(() -> operations.add(NOBODY, "db", 1, Map.of("no such setting", "1")));
            case VM_SET, VM_PUT -> List.of(() -> operations.setVm(NOBODY, Map.of("order", "1")));
            case VM_ID -> List.of(pool::view);
            case VM_RELEASE -> List.of(() -> operations.release(NOBODY));
            case VM_REMOVE -> List.of(() -> operations.remove(NOBODY));
            case VM_START ->
                List.of(
                        () -> operations.start(NOBODY).written(),
                        () -> operations.startAnyway(NOBODY).written());
            case VM_STOP -> List.of(() -> operations.forceStop(NOBODY).written());
            case VM_RESTART -> List.of(() -> operations.forceRestart(NOBODY).written());
            case VM_MIGRATE ->
                List.of(() -> operations.forceMigrate(NOBODY, NOBODY).written());
            case VM_EXPORT -> List.of(operations::export);
            case VM_IMPORT -> List.of(() -> operations.restore(List.of("nonsense")));
            case HOST_SET -> List.of(() -> operations.setHost(NOBODY, Map.of("rack", "a")));
            case HOST_CORDON -> List.of(() -> operations.cordon(NOBODY));
            case HOST_UNCORDON -> List.of(() -> operations.uncordon(NOBODY));
            case HOST_ADD -> List.of(() -> pool.admit(NOBODY, "h1", ADDRESS));
            case HOST_REMOVE -> List.of(() -> pool.eject(NOBODY));
            case HOST_REPLACE -> List.of(() -> pool.replace(NOBODY, "h2", ADDRESS));
            case HOST_MAINTENANCE, HOST_PLAN, HOST_DISABLE ->
                List.of(
                        () -> operations.planMaintenance(NOBODY),
                        () -> operations.enterMaintenance(NOBODY, MaintenanceOptions.NONE.withForce(true)));
            case HOST_DRAIN -> List.of(() -> operations.beginMaintenance(NOBODY));
            case HOST_OFF, HOST_POWER_DOWN -> List.of(() -> pool.leaveForReboot(NOBODY));
            case HOST_ON, HOST_ENABLE ->
                List.of(() -> operations.endMaintenance(NOBODY), () -> operations.awaitReturn(NOBODY));
            case HOST_MAY_RESTART -> List.of(() -> pool.restartRisks(NOBODY));
            case HA_ON, HA_OFF, POOL_ENABLE -> List.of(() -> operations.enableHa(true));
            case HA_DISK ->
                List.of(() -> pool.moveStatefile("relative", 0), () -> pool.replaceStatefile("relative", 0, false));
            case HA_NETWORK ->
                List.of(() -> pool.addNetwork(Map.of(NOBODY, ADDRESS)), () -> pool.removeNetwork(ADDRESS));
            case HA_SETTING, POOL_PUT -> List.of(() -> operations.setPool("tolerate", "0"));
            case POOL_OFF -> List.of(operations::poolOff);
            case POOL_ON -> List.of(operations::poolOn);
            case POOL_WAITING -> List.of(operations::isPoolOff);
            case POOL_PAUSE_REBALANCING -> List.of(operations::pauseRebalancing);
        };
    }

    /** Most calls name nothing that exists. A host that refuses them for that reason has understood them. */
    @Test
    void shouldLetAClientGiveEveryCommandAboutThePool(@TempDir Path root) throws IOException {
        List<String> replies = new CopyOnWriteArrayList<>();
        try (Member member = start(root);
                PoolClient client = PoolClient.over(request -> {
                    String reply = member.answer(request).get();
                    replies.add(reply);
                    return reply;
                })) {
            String unknown = member.answer("call\tno such call\tpool-name=\tpool-generation=")
                    .join();
            assertTrue(unknown.contains("does not know the request"), unknown);
            for (Verb verb : Verb.values()) {
                for (Supplier<CompletableFuture<?>> call : callsFor(verb, client)) {
                    replies.clear();
                    call.get().handle((result, refusal) -> null).join();

                    assertFalse(replies.isEmpty(), () -> "A client sends nothing for " + verb);
                    assertFalse(replies.contains(unknown), () -> "A host does not take a client's " + verb);
                }
            }
        }
    }

    private static Member start(Path root) throws IOException {
        InetSocketAddress free;
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            free = (InetSocketAddress) socket.getLocalSocketAddress();
        }
        return Member.builder()
                .statefile(root.resolve("statefile").toString())
                .self(new UUID(1, 1), "h1", free)
                .directory(root.resolve("h1"))
                .createIfMissing("p", TimingPresets.responsive(), 4)
                .shadow()
                .withoutVms()
                .join()
                .join();
    }

    /** This finds a new option of an old command too. */
    @Test
    void shouldAskTheMemberForNothingAboutThePoolThatAClientLacks() throws IOException, URISyntaxException {
        Set<String> beyondPool = new TreeSet<>();
        List<String> called = Pattern.compile("Methodref .*// dev/liveset/member/Member\\.(\\w+:\\(.*\\))")
                .matcher(disassembledHandlers())
                .results()
                .map(found -> found.group(1))
                .toList();
        List<String> ofPool = Stream.of(Pool.class.getMethods())
                .map(method -> method.getName() + ":("
                        + String.join(
                                "",
                                Stream.of(method.getParameterTypes())
                                        .map(Class::descriptorString)
                                        .toList())
                        + ")")
                .toList();
        for (String method : called) {
            if (!ofPool.contains(method) && !OF_THE_PROCESS.contains(method.split(":", 2)[0])) {
                beyondPool.add(method);
            }
        }

        assertTrue(called.stream().anyMatch(ofPool::contains), "No call of the member was found.");
        assertEquals(Set.of(), beyondPool, "Declare these in Pool, and let the client send them.");
    }

    private static String disassembledHandlers() throws IOException, URISyntaxException {
        Path classes = Path.of(ControlHandler.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<String> arguments = new ArrayList<>(List.of("-v", "-p", "-cp", classes.toString()));
        try (Stream<Path> sources = Files.list(Path.of("daemon/src/main/java/dev/liveset/daemon/commands"))) {
            sources.map(source -> source.getFileName().toString().replace(".java", ""))
                    .filter(name -> !name.equals("package-info"))
                    .forEach(name -> arguments.add(ControlHandler.class.getPackageName() + "." + name));
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int status = ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new));
        assertEquals(0, status, text::toString);
        return text.toString();
    }
}
