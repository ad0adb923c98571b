package dev.liveset.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures how long a service of three processes has no master, with Liveset and with Curator's {@code LeaderLatch}. Run
 * it with {@code masters.sh}, which makes the networks and ends every process. The two services run side by side.
 */
public final class BesideCurator {
    private static final int HOSTS = 3;

    private enum Event {
        STEP_DOWN("`stepDown()`", true),
        HAND_OVER("`handOver()`", true),
        CLOSE("`close()`", true),
        ROLLING_RESTART("Rolling restart, in sum", false),
        ADMISSION("A fourth host is admitted", false),
        EJECTION("It leaves, and is ejected", false),
        KILL("Kill", false),
        PAUSE("Pause", false),
        PARTITION("Partition", false);

        final String label;
        final boolean isRepeated;

        Event(String label, boolean isRepeated) {
            this.label = label;
            this.isRepeated = isRepeated;
        }
    }

    private record Result(List<Double> seconds, boolean hadTwo) {
        @Override
        public String toString() {
            List<Double> sorted = seconds.stream().sorted().toList();
            String median = String.format(Locale.ROOT, "%.2f", sorted.get(sorted.size() / 2));
            String range = String.format(Locale.ROOT, " (%.2f–%.2f)", sorted.get(0), sorted.get(sorted.size() - 1));
            return median + (sorted.size() > 1 ? range : "") + (hadTwo ? ", two masters" : "");
        }
    }

    private BesideCurator() {}

    /** The arguments are an empty directory, and how often to repeat the short events. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        int rounds = Integer.parseInt(arguments[1]);
        startZooKeeper(directory);
        ExecutorService threads = Executors.newFixedThreadPool(2, work -> {
            Thread thread = new Thread(work);
            thread.setDaemon(true);
            return thread;
        });
        Future<Map<Event, Result>> liveset =
                threads.submit(() -> measure(new Service("liveset", directory, "10.0.1."), rounds));
        Future<Map<Event, Result>> curator =
                threads.submit(() -> measure(new Service("curator", directory, "10.0.2."), rounds));
        Map<Event, Result> ours = liveset.get();
        Map<Event, Result> theirs = curator.get();
        System.out.println("| Seconds without a master | Liveset | Curator |\n|---|---|---|");
        for (Event event : Event.values()) {
            System.out.println("| " + event.label + " | " + ours.get(event) + " | " + theirs.get(event) + " |");
        }
    }

    /** The tick of ZooKeeper's sample configuration limits a session to 40 s. Curator asks for 60 s. */
    private static void startZooKeeper(Path directory) throws IOException {
        String data = Files.createDirectory(directory.resolve("zookeeper")).toString();
        new ProcessBuilder(Service.java("org.apache.zookeeper.server.ZooKeeperServerMain", "2181", data, "2000"))
                .inheritIO()
                .start();
    }

    private static Map<Event, Result> measure(Service service, int rounds) throws IOException, InterruptedException {
        for (int host = 1; host <= HOSTS; host++) {
            service.start(host);
        }
        for (int host = 1; host <= HOSTS; host++) {
            service.tell(host, "stand-by");
        }
        Map<Event, Result> results = new EnumMap<>(Event.class);
        for (Event event : Event.values()) {
            List<Double> seconds = new ArrayList<>();
            boolean hadTwo = false;
            for (int round = 0; round < (event.isRepeated ? rounds : 1); round++) {
                int master = service.awaitMaster(any -> true);
                service.masterships.restart();
                play(event, service, master);
                Thread.sleep(1_000); // A late second master, or a second gap, belongs to this event.
                service.awaitMaster(any -> true);
                seconds.add(service.masterships.secondsWithout());
                hadTwo |= service.masterships.hadTwo();
            }
            results.put(event, new Result(seconds, hadTwo));
            System.err.println(service.name + ": " + event.label + ": " + results.get(event));
        }
        return results;
    }

    /** Returns when the service is whole again. */
    private static void play(Event event, Service service, int master) throws IOException, InterruptedException {
        switch (event) {
            case STEP_DOWN -> {
                service.tell(master, "step-down");
                service.tell(master, "stand-by");
            }
            case HAND_OVER, CLOSE -> {
                service.tell(master, event == Event.CLOSE ? "close" : "hand-over");
                service.kill(master);
                service.awaitMaster(host -> host != master); // The next process must not be what ends the gap.
                service.restart(master);
            }
            case ROLLING_RESTART -> {
                for (int host = 1; host <= HOSTS; host++) {
                    service.tell(host, "close");
                    service.restart(host);
                }
            }
            case KILL -> {
                service.kill(master);
                service.awaitMaster(host -> host != master);
                service.restart(master);
            }
            case PAUSE -> {
                service.signal(master, "STOP");
                service.awaitMaster(host -> host != master);
                service.signal(master, "CONT");
                service.tell(master, "stand-by");
            }
            case PARTITION -> {
                service.connect(master, false);
                service.awaitMaster(host -> host != master);
                service.connect(master, true);
                service.tell(master, "stand-by");
            }
            case EJECTION -> {
                service.tell(HOSTS + 1, "close");
                service.kill(HOSTS + 1);
                service.tell(1, "eject");
            }
            case ADMISSION -> {
                service.start(HOSTS + 1);
                service.tell(master, "admit");
                service.tell(HOSTS + 1, "stand-by");
            }
        }
    }
}
