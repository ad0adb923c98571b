package org.example.qemu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A shared directory with the README's key, and guests that count their boots and notice a second instance. */
final class Site {
    /** What a guest has written to its disk. A clash is a write by another instance. */
    record Counts(int boots, int ticks, int clashes) {}

    final Path shared;
    private final int port;

    Site(Path shared) throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/qemu-system-x86_64")), "needs QEMU");
        assumeTrue(Files.exists(Path.of("/usr/bin/as")), "needs binutils");
        this.shared = shared;
        run(Files.readAllLines(Path.of("README.md")).stream()
                .filter(line -> line.contains("keytool "))
                .findFirst()
                .orElseThrow());
        run("as --32 -o guest.o '" + Path.of("../debian/guest.s").toAbsolutePath()
                + "' && objcopy -O binary -j .text guest.o guest.bin");
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
    }

    private void run(String command) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(shared.toFile());
        shell.environment().merge("PATH", ":" + Path.of(System.getProperty("java.home"), "bin"), String::concat);
        Process process = shell.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    int port() {
        return port;
    }

    static InetSocketAddress address(int host, int port) throws IOException {
        return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}), port);
    }

    HostConfig host(int host) throws IOException {
        return new HostConfig(HostId.of(new UUID(0, host)), "h" + host, List.of(address(host, port)));
    }

    QemuHypervisor hypervisor(int host) throws Exception {
        return new QemuHypervisor(shared, shared.resolve("h" + host), address(host, port), QemuHost.tls(shared));
    }

    /** Without locks, a second instance could write to the disk, and the guest would notice. */
    VmRecord define(int number, boolean locks) throws IOException {
        VmId vm = new VmId(0, number);
        Files.write(disk(vm), Arrays.copyOf(Files.readAllBytes(shared.resolve("guest.bin")), 1 << 20));
        VmSpec spec = spec(vm, locks);
        return spec.record(new PoolConfig(
                "site",
                Generation.parse(new UUID(0, 1).toString()),
                List.of(host(1)),
                TimingPresets.balanced(),
                PoolConfig.Mode.STRICT));
    }

    static VmSpec spec(VmId vm, boolean locks) {
        return VmSpec.builder(vm, "vm" + vm.low())
                .memoryMib(16)
                .resource("cpus", 2)
                .label("disk", vm + ".img")
                .label("options", locks ? null : "-set drive.disk.file.locking=off")
                .build();
    }

    Path disk(VmId vm) {
        return shared.resolve(vm + ".img");
    }

    Counts counts(VmId vm) throws IOException {
        ByteBuffer sector =
                ByteBuffer.wrap(Files.readAllBytes(disk(vm)), 512, 12).order(ByteOrder.LITTLE_ENDIAN);
        return new Counts(sector.getInt(), sector.getInt(), sector.getInt());
    }

    /** Returns the counts once the guest has written them again. */
    Counts awaitTick(VmId vm) throws Exception {
        int before = counts(vm).ticks();
        await("the guest writes", () -> counts(vm).ticks() > before);
        return counts(vm);
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        for (long began = System.nanoTime(); !condition.call(); LockSupport.parkNanos(50_000_000)) {
            assertTrue(System.nanoTime() - began < TimeUnit.SECONDS.toNanos(90), what);
        }
    }
}
