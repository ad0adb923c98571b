package org.example.cloud.mirror;

import dev.liveset.member.HostView;
import dev.liveset.member.Journal;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Mirrors a pool's VMs and events, keeps a list of VMs running, and patches the hosts. It may be killed at any time. Its directory has:
 *
 * <ul>
 *   <li>{@code server.p12}: its key, and the certificates of the hosts or of their authority; see {@link Tls};
 *   <li>{@code hosts}: a line {@code NAME URL} for each {@link Relay}, such as {@code kvm1 https://kvm1:8443/liveset};
 *   <li>{@code desired}: a line {@code UUID NAME MIB on|off} for each VM that the server manages;
 *   <li>{@code update}: the name of an update that is due, and {@code machine}: a program that takes {@code patch},
 *       {@code reboot} or {@code boot-id}, and a host's name;
 *   <li>{@code vms}, {@code events} and {@code updated}: the mirror and the last update's result, which the server writes.
 * </ul>
 */
public final class MirrorServer {
    private MirrorServer() {}

    /** Takes the pool's name and the directory. You can change {@code hosts} and {@code desired} while it runs. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[1]);
        EventLog events = new EventLog(directory.resolve("events"));
        PoolClient pool = connect(arguments[0], directory, System.getenv("KEYSTORE_PASSWORD"));
        Journal.Subscription journal = pool.journal().follow(events.cursor(), events::append);
        ViewWatch views = pool.watch(Duration.ofSeconds(5), (before, after) -> {
            save(after, directory.resolve("vms"));
            for (String[] vm : read(directory.resolve("desired"))) {
                reconcile(pool.as("the management server").operations(), after, vm)
                        .thenAccept(result -> report(vm[1], result));
            }
        });
        while (true) {
            new Updates(directory).runIfOrdered(pool.as("the management server"));
            TimeUnit.MINUTES.sleep(1);
            journal.problem().or(views::problem).ifPresent(System.out::println);
        }
    }

    public static PoolClient connect(String pool, Path directory, String password) throws Exception {
        HttpClient https = HttpClient.newBuilder()
                .sslContext(Tls.from(directory.resolve("server.p12"), password))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return PoolClient.builder()
                .pool(pool)
                .hosts(() -> {
                    Map<String, PoolClient.Transport> hosts = new LinkedHashMap<>();
                    read(directory.resolve("hosts")).forEach(host -> hosts.put(host[0], post(https, host[1])));
                    return hosts;
                })
                .onState(state -> System.out.println("The pool " + pool + " is " + state + "."))
                .build();
    }

    /** The JDK never repeats a POST, and Liveset gives each request its deadline. */
    private static PoolClient.Transport post(HttpClient https, String url) {
        return request -> https.send(
                        HttpRequest.newBuilder(URI.create(url))
                                .POST(HttpRequest.BodyPublishers.ofString(request))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Each of these commands may be repeated, so one that fails is simply given again for the next view. */
    private static CompletableFuture<CommandResult> reconcile(PoolOperations pool, PoolView view, String[] desired) {
        UUID id = UUID.fromString(desired[0]);
        boolean shouldRun = desired[3].equals("on");
        Optional<VmView> vm = view.vm(id);
        if (vm.map(VmView::shouldRun).orElse(false) == shouldRun) {
            return CompletableFuture.completedFuture(CommandResult.OK);
        } else if (vm.isPresent()) {
            return (shouldRun ? pool.start(id) : pool.stop(id)).written();
        }
        return pool.protect(VmSpec.builder(id, desired[1])
                .memoryMib(Long.parseLong(desired[2]))
                .build());
    }

    private static void report(String vm, CommandResult result) {
        if (result.status() != CommandResult.Status.DONE) {
            System.out.println("VM " + vm + ": " + result.sentence());
        }
    }

    private static void save(PoolView view, Path file) {
        List<String> vms = view.vms().stream()
                .map(vm -> vm.name() + " " + vm.state() + " "
                        + vm.host().map(HostView::name).orElse("-"))
                .toList();
        try {
            Files.move(Files.write(Path.of(file + ".new"), vms), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String[]> read(Path file) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.isBlank())
                    .map(line -> line.strip().split("\\s+"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
