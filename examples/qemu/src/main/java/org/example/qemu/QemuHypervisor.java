package org.example.qemu;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.slf4j.LoggerFactory;

/** Runs VMs as plain QEMU processes. Migrations arrive on the TCP port that has the heartbeat port's number. */
public final class QemuHypervisor implements Hypervisor, Closeable {
    private final Map<VmId, Guest> guests = new ConcurrentHashMap<>();
    private final Path disks;
    private final Path run;
    private final SSLContext tls;
    private final SSLServerSocket migrations;

    /**
     * Finds the VMs of an earlier process, and begins to accept migrations.
     *
     * @param disks the shared directory with the guests' disks
     * @param run a local directory for QEMU's sockets, with a short path
     * @param tls trusts the pool's hosts, and nobody else
     */
    public QemuHypervisor(Path disks, Path run, InetSocketAddress self, SSLContext tls) throws IOException {
        this.disks = disks;
        this.run = Files.createDirectories(run);
        this.tls = tls;
        Files.setPosixFilePermissions(run, PosixFilePermissions.fromString("rwx------"));
        try (DirectoryStream<Path> pids = Files.newDirectoryStream(run, "*.pid")) {
            pids.forEach(pid -> guest(VmId.parse(pid.getFileName().toString().replace(".pid", ""))));
        }
        migrations =
                (SSLServerSocket) tls.getServerSocketFactory().createServerSocket(self.getPort(), 0, self.getAddress());
        migrations.setNeedClientAuth(true);
        inBackground(this::accept);
    }

    private Guest guest(VmId vm) {
        return guests.computeIfAbsent(vm, id -> new Guest(id, run));
    }

    @Override
    public List<VmSight> look() {
        return guests.values().stream().map(Guest::look).toList();
    }

    @Override
    public Set<VmId> running() {
        return look().stream()
                .filter(sight -> sight.state().isHere())
                .map(VmSight::vm)
                .collect(Collectors.toSet());
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        Guest guest = guest(vm.vm());
        guest.alone(() -> {
            if (!guest.look().state().isHere()) {
                guest.end(VmState.GONE); // Removes the files of an earlier run.
                guest.launch(VmState.STARTING, Definition.arguments(vm, disks));
                guest.set(VmState.RUNNING);
            }
            return guest;
        });
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        Guest guest = guest(vm);
        guest.kill(); // First, because that ends a migration which has the VM to itself.
        guest.alone(() -> guest.end(VmState.GONE));
    }

    @Override
    public boolean shutDown(VmStop order, Duration timeout) throws Exception {
        Guest guest = guest(order.vm());
        long began = System.nanoTime();
        while (guest.look().state() == VmState.RUNNING && System.nanoTime() - began < timeout.toNanos()) {
            guest.call(
                    "system_powerdown", Map.of()); // Again and again: a guest that is still booting misses the button.
            TimeUnit.MILLISECONDS.sleep(500);
        }
        return !guest.look().state().isHere();
    }

    @Override
    public boolean movesRunningVms() {
        return true;
    }

    @Override
    public void move(VmMove order) throws Exception {
        Guest guest = guest(order.vm().vm());
        try (Socket peer = tls.getSocketFactory().createSocket()) {
            peer.setSoLinger(true, 0); // Otherwise closing it would wait for a write that hangs.
            peer.connect(order.to().addresses().get(0), Deadline.SECONDS * 1000);
            guest.alone(() -> new Migration(peer).send(guest, order));
        }
    }

    private void accept() throws IOException {
        while (!migrations.isClosed()) {
            Socket peer = migrations.accept();
            inBackground(() -> {
                try (peer) {
                    new Migration(peer).receive(this::guest);
                }
            });
        }
    }

    private interface Io {
        void run() throws IOException;
    }

    private void inBackground(Io work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                if (!migrations.isClosed()) {
                    LoggerFactory.getLogger(QemuHypervisor.class)
                            .warn("A migration to this host has failed: {}", e.toString());
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** Stops accepting migrations. The VMs keep running. */
    @Override
    public void close() throws IOException {
        migrations.close();
    }
}
