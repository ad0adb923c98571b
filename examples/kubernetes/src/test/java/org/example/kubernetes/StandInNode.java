package org.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.liveset.HostId;
import dev.liveset.fencing.Watchdog;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.io.KeeperConfig;
import dev.liveset.io.KeeperWatchdog;
import dev.liveset.io.ProcessGroup;
import dev.liveset.member.Member;
import dev.liveset.runtime.UdpHeartbeatChannel;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** A process group that stands in for a machine. It runs the real agent, with a software watchdog that kills the group. */
final class StandInNode {
    final String name;
    final Path directory;
    private volatile Process process;
    private volatile boolean hasKubeletStarted;

    StandInNode(String name, Path directory) {
        this.name = name;
        this.directory = directory;
    }

    void boot() throws IOException {
        Files.deleteIfExists(directory.resolve("permit"));
        Files.deleteIfExists(directory.resolve("cut"));
        Files.writeString(directory.resolve("boot"), UUID.randomUUID().toString());
        hasKubeletStarted = false;
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-Dlogback.configurationFile=logback.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StandInNode.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
                .start();
    }

    void powerOff() {
        if (process != null) {
            List<ProcessHandle> keepers = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            keepers.forEach(ProcessHandle::destroyForcibly);
        }
    }

    void stopAgent() {
        process.toHandle().destroy();
        process.onExit().join();
    }

    void cutHeartbeats() throws IOException {
        Files.createFile(directory.resolve("cut"));
    }

    boolean isOn() {
        return process != null && process.isAlive();
    }

    boolean runsKubelet() {
        hasKubeletStarted = isOn() && (hasKubeletStarted || Files.exists(directory.resolve("permit")));
        return hasKubeletStarted;
    }

    boolean isMaster() {
        return log().lines()
                .filter(line -> line.contains("hosts are in the liveset"))
                .reduce("", (older, newer) -> newer)
                .endsWith("master");
    }

    String log() {
        return assertDoesNotThrow(() -> Files.readString(directory.resolve("log")));
    }

    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        ProcessGroup machine = ProcessGroup.lead();
        var unused = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(machine::kill);
        Settings settings = Settings.read(directory.resolve("agent.properties"));
        UUID boot = UUID.fromString(Files.readString(directory.resolve("boot")));
        Path run = Files.createDirectories(directory.resolve("run-" + boot));
        HostId self = HostId.of(Settings.hostId(settings.node()));
        Member.Builder builder = Member.builder()
                .directory(directory.resolve("state"))
                .runDirectory(run)
                .watchdog(() -> trusted(KeeperWatchdog.start(KeeperConfig.guarding(machine), run.resolve("keeper"))))
                .heartbeat(
                        pool -> new Cable(UdpHeartbeatChannel.open(pool, pool.indexOf(self)), directory.resolve("cut")))
                .customize(host -> host.bootId(boot));
        Files.writeString(run.resolve("cgroup.controllers"), "");
        Main.run(settings, builder, new SystemdKubelet(directory.resolve("permit"), run));
    }

    /** A software watchdog cannot stop a real kubelet's pods, so it counts as unarmed. Here the group is all there is. */
    private static Watchdog trusted(Watchdog keeper) {
        return (Watchdog) Proxy.newProxyInstance(
                Watchdog.class.getClassLoader(),
                new Class<?>[] {Watchdog.class},
                (proxy, method, args) ->
                        method.getName().equals("reachesOtherProcesses") ? true : method.invoke(keeper, args));
    }

    private record Cable(HeartbeatChannel network, Path cut) implements HeartbeatChannel {
        @Override
        public void send(int host, ByteBuffer datagram) {
            if (!Files.exists(cut)) {
                network.send(host, datagram);
            }
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            return network.poll(Files.exists(cut) ? (host, datagram) -> {} : handler, timeoutNanos);
        }

        @Override
        public Consumer<ByteBuffer> returnPath() {
            return network.returnPath();
        }

        @Override
        public void wakeup() {
            network.wakeup();
        }

        @Override
        public boolean linkUp() {
            return true;
        }

        @Override
        public void close() {
            network.close();
        }
    }
}
