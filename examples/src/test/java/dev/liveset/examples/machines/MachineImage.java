package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.jna.Native;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.HostAgent;
import dev.liveset.codec.FormatGuard;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.io.HardwareWatchdog;
import dev.liveset.member.FailoverTime;
import dev.liveset.observer.Fate;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The files from which emulated machines boot. {@code .ci/guest} builds those that do not depend on Liveset. This class
 * builds the rest, and rebuilds them when their sources change.
 */
final class MachineImage implements HostImage {
    private static final Path GUEST = Path.of("../io-native/target/guest");
    static final Path KERNEL = GUEST.resolve("vmlinux");
    private static final Path STANDALONE = GUEST.resolve("machine.cpio");
    static final Path SOURCES = Path.of("src/test/resources/machines");
    private static final Path PRODUCT = Path.of("target/liveset.jar");
    private static final Path MADE = Path.of("target/machines/image");
    static final Path PROGRAMS = MADE.resolve("programs");
    private static final Path APP = MADE.resolve("app.img");
    private static final Path PROVEN_STATE = MADE.resolve("state.img");
    private static final int DRILL_SECONDS = 120;

    private MachineImage() {}

    /** Builds the disks for the hosts of a pool. Skips the test if no machines are available. */
    static MachineImage make() throws Exception {
        MachineImage image = withoutDrill();
        if (isOlder(PROVEN_STATE, APP, SOURCES.resolve("init"))) {
            image.makeProvenState();
        }
        return image;
    }

    /** Builds only the disks with the programs. */
    static MachineImage withoutDrill() throws Exception {
        assumeGuest();
        Files.createDirectories(PROGRAMS);
        if (isOlder(APP, PRODUCT, SOURCES.resolve("vm.c"), SOURCES.resolve("ask.c"), GUEST.resolve("java.img"))) {
            makeApp();
        }
        return new MachineImage();
    }

    Path java() {
        return GUEST.resolve("java.img");
    }

    Path app() {
        return APP;
    }

    @Override
    public MachineHardware host(Path directory, int number, int port) throws IOException {
        return drilled(MachineHardware.host(this, directory, number, port));
    }

    /** Gives the host a local disk that records a passed fire drill. */
    MachineHardware drilled(MachineHardware hardware) throws IOException {
        Files.copy(PROVEN_STATE, hardware.file(".state"), StandardCopyOption.REPLACE_EXISTING);
        return hardware;
    }

    @Override
    public void writeInitrd(Path initrd, String poolFile) throws Exception {
        Path root = Files.createDirectories(initrd.resolveSibling("root"));
        Path java = GUEST.resolve("java").toRealPath();
        Files.writeString(root.resolve("places"), java + "\n" + PROGRAMS.toRealPath() + "\n");
        Files.writeString(root.resolve("pool.conf"), poolFile);
        pack(initrd, GUEST.resolve("boot.cpio"), root, Files.readString(SOURCES.resolve("init")));
    }

    /**
     * Writes an initrd that also contains Java, the library and a test program, and that runs this script. Skips the
     * test if no machines are available.
     */
    static void writeStandaloneInitrd(Path initrd, Class<?> program, String script) throws Exception {
        assumeTrue(Runtime.version().feature() == 17, "the guest has its own Java 17, so one run is enough");
        assumeGuest();
        Path root = Files.createDirectories(initrd.resolveSibling("root/app")).getParent();
        List<Class<?>> oneTypePerJar = List.of(
                program,
                HardwareWatchdog.class,
                LivesetHost.class,
                PoolConfig.class,
                HeartbeatChannel.class,
                StatefileVdi.class,
                FormatGuard.class,
                FencingPolicy.class,
                LivesetQuorum.class,
                Hypervisor.class,
                HostAgent.class,
                Fate.class,
                FailoverPlanner.class,
                FailoverTime.class,
                Native.class);
        List<String> classpath = new ArrayList<>();
        for (Class<?> type : oneTypePerJar) {
            Path source = Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
            String name = "/app/" + classpath.size() + (Files.isDirectory(source) ? "" : ".jar");
            classpath.add(name);
            run(new ProcessBuilder("cp", "-r", source.toString(), root + name));
        }
        String prologue = """
                #!/bin/busybox sh
                /bin/busybox mount -t proc proc /proc
                /bin/busybox mount -t sysfs sysfs /sys
                /bin/busybox mount -t devtmpfs dev /dev
                export CLASSPATH=""" + String.join(":", classpath) + "\n";
        // The kernel panics when its first process exits.
        pack(initrd, STANDALONE, root, prologue + script + "while true; do /bin/busybox sleep 1000; done\n");
    }

    /** Skips the test unless the machines' kernel has this module. */
    static void assumeKernelModule(String module) throws IOException {
        assumeGuest();
        Process list = new ProcessBuilder("cpio", "--list", "--quiet", "--file=" + STANDALONE).start();
        String files = new String(list.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assumeTrue(files.contains("/" + module + ".ko"), "the kernel has no module " + module + "; see .ci/guest");
    }

    private static void assumeGuest() {
        Path whyNot = GUEST.resolve("why-not");
        assumeTrue(!Files.exists(whyNot), () -> "no machines: " + read(whyNot));
        assumeTrue(Files.exists(STANDALONE), "no machines: run .ci/guest to build the files they boot from");
    }

    /** Appends the files under the root, with this init script, to a copy of the base archive. */
    private static void pack(Path initrd, Path base, Path root, String init) throws Exception {
        assertTrue(Files.writeString(root.resolve("init"), init).toFile().setExecutable(true));
        Files.copy(base, initrd, StandardCopyOption.REPLACE_EXISTING);
        run(new ProcessBuilder("sh", "-c", "find . | cpio -o -H newc --quiet -R 0:0")
                .directory(root.toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(initrd.toFile())));
    }

    private static void makeApp() throws Exception {
        Path product = PROGRAMS.resolve("liveset.jar");
        Files.copy(PRODUCT, product, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        for (String program : List.of("vm", "ask")) {
            run(command(
                    "gcc -O2 -Wall -static " + SOURCES.resolve(program + ".c") + " -o " + PROGRAMS.resolve(program)));
        }
        Path rehearsal = MADE.resolve("rehearsal");
        MachinePool.deleteFiles(rehearsal);
        Path java = GUEST.resolve("java").toRealPath().resolve("bin/java");
        new ClassArchive(java, product.toRealPath(), Files.createDirectories(rehearsal))
                .write(PROGRAMS.toRealPath().resolve("classes.jsa"));
        makeDisk(APP, "-O ^has_journal -d " + PROGRAMS, "96M");
    }

    /** Writes a class data archive for another class path, with the classes that the daemon's failover has used. */
    void archiveClasses(String classPath, Path archive) throws Exception {
        run(command(GUEST.resolve("java").toRealPath().resolve("bin/java") + " -XX:+UseSerialGC -Xshare:dump -cp "
                + classPath + " -XX:SharedClassListFile=" + MADE.resolve("rehearsal/classes")
                + " -XX:SharedArchiveFile=" + archive));
    }

    /** Runs the fire drill on one machine, which resets itself once and then powers off. */
    private void makeProvenState() throws Exception {
        Path directory = Files.createDirectories(MADE.resolve("drill"));
        MachineHardware hardware = MachineHardware.forFireDrill(this, directory);
        makeDisk(hardware.file(".state"), "", "16M");
        writeInitrd(directory.resolve("initrd"), "");
        try (Timeline timeline = new Timeline(directory.resolve("timeline.log"));
                Machine machine = new Machine(hardware, timeline)) {
            machine.powerOn();
            timeline.await("the drill is passed", 0, DRILL_SECONDS, entry -> entry.is("h1", "PASSED"));
            assertTrue(machine.awaitOff(20), timeline::transcript);
        }
        Files.move(hardware.file(".state"), PROVEN_STATE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Renames the disk into place, so that an interrupted build leaves no partial disk. */
    static void makeDisk(Path disk, String options, String size) throws Exception {
        Path draft = disk.resolveSibling(disk.getFileName() + ".new");
        Files.deleteIfExists(draft);
        run(command("mke2fs -q -t ext4 -m 0 " + options + " " + draft + " " + size));
        Files.move(draft, disk, StandardCopyOption.REPLACE_EXISTING);
    }

    private static boolean isOlder(Path made, Path... sources) throws IOException {
        for (Path source : sources) {
            if (!Files.exists(made)
                    || Files.getLastModifiedTime(made).compareTo(Files.getLastModifiedTime(source)) < 0) {
                return true;
            }
        }
        return false;
    }

    private static ProcessBuilder command(String words) {
        ProcessBuilder command = new ProcessBuilder(words.strip().split(" +", -1));
        command.environment().merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
        return command.redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    private static void run(ProcessBuilder command) throws Exception {
        Process process = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        process.getOutputStream().close();
        assertEquals(0, process.waitFor(), () -> String.join(" ", command.command()));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
