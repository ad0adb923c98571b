package dev.liveset.examples.machines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** An emulated machine, controlled from outside. Its console output goes to the timeline. */
final class Machine implements AutoCloseable {
    private final MachineHardware hardware;
    private final Timeline timeline;
    private Process qemu;
    private QemuControl control;
    private SocketChannel shell;
    private boolean storageFails;

    Machine(MachineHardware hardware, Timeline timeline) {
        this.hardware = hardware;
        this.timeline = timeline;
    }

    String name() {
        return hardware.name();
    }

    boolean hasPower() {
        return qemu != null && qemu.isAlive();
    }

    void powerOn() {
        storageFails = false;
        try (ServerSocketChannel forControl = listen(".control");
                ServerSocketChannel forShell = listen(".shell")) {
            qemu = BoundProcess.start(hardware.command());
            // An emulator that rejects its arguments never connects, so its exit must interrupt accept().
            timeline.follow(name(), qemu, () -> close(forControl, forShell));
            shell = forShell.accept();
            control = new QemuControl(name(), forControl.accept(), timeline);
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(timeline.transcript(), e);
        }
    }

    /** The test listens and the emulator connects, which avoids polling for the emulator's socket. */
    private ServerSocketChannel listen(String ending) throws IOException {
        Path path = hardware.file(ending);
        Files.deleteIfExists(path);
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
    }

    private static void close(ServerSocketChannel... channels) {
        for (ServerSocketChannel channel : channels) {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Runs a command as root in the machine, without waiting for it. */
    void run(String command) {
        try {
            shell.write(ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts the power. Writes in flight are lost. */
    void powerOff() {
        if (qemu != null) {
            qemu.destroyForcibly();
            try {
                qemu.waitFor();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits until the machine has switched itself off. */
    boolean awaitOff(int limitSeconds) throws InterruptedException {
        return qemu.waitFor(limitSeconds, TimeUnit.SECONDS);
    }

    void network(boolean plugged) {
        cable(MachineHardware.CARD, plugged);
    }

    private void cable(String card, boolean plugged) {
        control.ask("set_link", "{\"name\": \"" + card + "\", \"up\": " + plugged + "}");
    }

    /** Makes I/O on the statefile's disk hang, or lets the pending I/O complete. */
    void storageHangs(boolean hangs) {
        throttle(hangs ? 1 : 0);
    }

    /** Limits the statefile's disk to this many bytes a second; 0 lifts the limit. */
    void throttle(int bytesPerSecond) {
        control.ask(
                "block_set_io_throttle",
                "{\"id\": \"/machine/peripheral/sf-disk/virtio-backend\", \"bps\": " + bytesPerSecond
                        + ", \"bps_rd\": 0, \"bps_wr\": 0, \"iops\": 0, \"iops_rd\": 0, \"iops_wr\": 0}");
    }

    /** Makes I/O on the statefile's disk fail immediately, or work again. */
    void storageFails(boolean fails) {
        if (fails == storageFails) {
            return;
        }
        if (fails) {
            String error = "{\"event\": \"none\", \"errno\": 5, \"iotype\": \"%s\"}";
            control.ask(
                    "blockdev-add",
                    "{\"driver\": \"blkdebug\", \"node-name\": \"sf-bad\", \"image\": \"sf-file\", \"inject-error\": ["
                            + String.format(error, "read") + ", " + String.format(error, "write") + "]}");
        }
        control.ask(
                "blockdev-reopen",
                "{\"options\": [{\"driver\": \"raw\", \"node-name\": \"sf\", \"file\": \""
                        + (fails ? "sf-bad" : "sf-file") + "\"}]}");
        if (!fails) {
            control.ask("blockdev-del", "{\"node-name\": \"sf-bad\"}");
        }
        storageFails = fails;
    }

    /** Unplugs the statefile's disk or the cable to its server, or plugs it in. Releasing a disk takes seconds. */
    void storage(boolean plugged) {
        if (hardware.isOnNfs()) {
            cable(MachineHardware.STORAGE_CARD, plugged);
        } else if (plugged) {
            control.ask("device_add", "{" + MachineHardware.STATEFILE_DEVICE + "}");
        } else {
            control.ask("device_del", "{\"id\": \"sf-disk\"}");
        }
    }

    /** Sends the named signal to the daemon's JVM. */
    void signalHost(String signal) {
        run("kill -" + signal + " $(pidof java)");
    }

    /** Freezes or resumes the whole machine, including its watchdog. Its clocks jump when it resumes. */
    void freeze(boolean frozen) {
        signalEmulator(frozen ? "STOP" : "CONT");
    }

    private void signalEmulator(String signal) {
        try {
            new ProcessBuilder("kill", "-" + signal, String.valueOf(qemu.pid()))
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Causes a kernel panic, after which the machine reboots. */
    void crash() {
        run("echo c >/proc/sysrq-trigger");
    }

    @Override
    public void close() {
        powerOff();
    }
}
