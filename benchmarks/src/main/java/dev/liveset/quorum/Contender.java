package dev.liveset.quorum;

import dev.liveset.member.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * One process of an active/standby service in {@link BesideCurator}. Every 10 ms it asks whether it is master, and
 * prints the time of each yes. It takes commands on standard input, and prints {@code done} after each.
 */
public final class Contender {
    private interface Election {
        boolean isMaster();

        boolean standsBy() throws Exception;

        void stepDown() throws Exception;

        /** Any client of ZooKeeper may queue up, so only Liveset has a list of hosts. */
        default void admit(String address) {}

        default void eject(String address) {}

        void handOver() throws Exception;

        void close() throws Exception;
    }

    private record ByLiveset(Member member) implements Election {
        static ByLiveset start(Path directory, String subnet, String host) {
            return new ByLiveset(Member.builder()
                    .statefile(directory.resolve("statefile").toString())
                    .createIfMissing("service", List.of(subnet + 1, subnet + 2, subnet + 3))
                    .self(subnet + host)
                    .directory(directory.resolve("host-" + host))
                    .shadow()
                    .withoutVms()
                    .start());
        }

        @Override
        public boolean isMaster() {
            return member.quorum().isMaster();
        }

        @Override
        public boolean standsBy() {
            return member.quorum().master().isPresent();
        }

        @Override
        public void stepDown() {
            member.quorum().stepDown().join();
        }

        @Override
        public void admit(String address) {
            member.admit(address).join();
        }

        @Override
        public void eject(String address) {
            member.eject(member.view().join().host(address).orElseThrow().id()).join();
        }

        @Override
        public void handOver() {
            member.handOver().join();
        }

        @Override
        public void close() {
            member.close();
        }
    }

    private static final class ByCurator implements Election {
        private static final String PATH = "/service";

        private final CuratorFramework client;
        private volatile LeaderLatch latch;

        ByCurator(String server) throws Exception {
            client = CuratorFrameworkFactory.newClient(server, new ExponentialBackoffRetry(1_000, 3));
            client.start();
            queueUp();
        }

        private void queueUp() throws Exception {
            latch = new LeaderLatch(client, PATH);
            latch.start();
        }

        @Override
        public boolean isMaster() {
            LeaderLatch now = latch;
            return now != null && now.hasLeadership();
        }

        @Override
        public boolean standsBy() throws Exception {
            String own = latch.getOurPath();
            return own != null
                    && client.getZookeeperClient().isConnected()
                    && client.checkExists().forPath(own) != null;
        }

        @Override
        public void stepDown() throws Exception {
            latch.close();
            queueUp();
        }

        @Override
        public void handOver() throws IOException {
            close();
        }

        @Override
        public void close() throws IOException {
            latch.close();
            client.close();
        }
    }

    private Contender() {}

    /** The arguments are {@code liveset} or {@code curator}, a directory, the subnet, and this host's number in it. */
    public static void main(String[] arguments) {
        try {
            String subnet = arguments[2];
            serve(
                    arguments[0].equals("liveset")
                            ? ByLiveset.start(Path.of(arguments[1]), subnet, arguments[3])
                            : new ByCurator(subnet + "254:2181"),
                    subnet);
        } catch (Exception e) {
            System.out.println("failed " + e);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void serve(Election election, String subnet) throws Exception {
        var unused = Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(() -> work(election), 0, 10, TimeUnit.MILLISECONDS);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            switch (command) {
                case "stand-by" -> awaitStandby(election);
                case "step-down" -> election.stepDown();
                case "admit" -> election.admit(subnet + 4);
                case "eject" -> election.eject(subnet + 4);
                case "hand-over" -> election.handOver();
                case "close" -> election.close();
                default -> throw new IllegalArgumentException("there is no command " + command);
            }
            System.out.println("done");
        }
    }

    /** The times enclose the question, so a pause between it and the report cannot look like a second master. */
    private static void work(Election election) {
        long askedNanos = System.nanoTime();
        if (election.isMaster()) {
            System.out.println("master " + askedNanos + " " + System.nanoTime());
        }
    }

    private static void awaitStandby(Election election) throws Exception {
        while (!election.standsBy()) {
            Thread.sleep(50);
        }
    }
}
