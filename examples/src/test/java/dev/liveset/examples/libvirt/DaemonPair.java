package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.LibvirtPair.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.LivesetException;
import dev.liveset.daemon.admin.PackagedTool;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.tools.lab.LibvirtMachines;
import dev.liveset.words.ShellWords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A pool of two machines, h1 and h2, each with the real daemon, a libvirtd and the hook. Each mounts the images through
 * its own bindfs, so that locks stay on the host, as with NFS and {@code nolock}. The definitions are on a small file
 * system that can be filled. There is no watchdog, so a dead host must be confirmed.
 */
final class DaemonPair implements AutoCloseable {
    private static final List<String> SMALL_JVM =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-XX:-UsePerfData");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** libvirt migrates only between file systems whose type it knows to be shared. */
    static final String MOUNT = "bindfs -o subtype=glusterfs,attr_timeout=0,entry_timeout=0,direct_io,nonempty ";

    /** libvirt begins to migrate a shared TPM only if swtpm has the option that 0.8 brought. */
    private static final String SWTPM = """
        #!/bin/bash
        case "$*" in *--print-capabilities*)
            /usr/bin/swtpm "$@" | sed 's/"cmdarg-key-fd"/&, "cmdarg-migration"/'; exit ;;
        esac
        words=(); while (($#)); do [ "$1" = --migration ] && shift || words+=("$1"); shift; done
        exec /usr/bin/swtpm "${words[@]}"
        """;

    /** Gives a machine an fstab of its own, which advice may change. */
    private static final String OWN_ETC = "mount -t tmpfs none /run && mkdir /run/etc /run/work"
            + " && mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work none /etc"
            + " && echo >/etc/fstab && exec \"$@\"";

    final LibvirtMachines machines;
    final LibvirtLog libvirtLog;

    private final List<String> hosts;
    private final Path directory;
    private final List<String> liveset;
    /** Holds the network and the mounts that the machines share. */
    private final Process site;

    private final Map<String, Process> power = new HashMap<>();
    private final Map<String, UUID> boots = new HashMap<>();
    private final StringBuilder settings = new StringBuilder();
    private boolean isTunnelled;

    /** Thrown if something that should happen does not. */
    static final class StuckException extends Exception {
        private static final long serialVersionUID = 1L;

        StuckException(String what) {
            super(what);
        }
    }

    /** @param jar the build to run, or an empty string for this one */
    DaemonPair(Path directory, String jar) throws IOException {
        this(directory, jar, LibvirtPair.NAMES);
    }

    /** For the few stories that need more than two machines. */
    DaemonPair(Path directory, String jar, List<String> hosts) throws IOException {
        this.hosts = hosts;
        isTunnelled = jar.isEmpty(); // 0.7.0 would look the machines' names up.
        this.directory = directory;
        machines = new LibvirtMachines(directory);
        libvirtLog = new LibvirtLog(directory);
        liveset = jar.isEmpty()
                ? PackagedTool.command(128)
                : Stream.of(List.of(OwnProcess.java()), SMALL_JVM, List.of("-jar", jar))
                        .flatMap(List::stream)
                        .toList();
        Files.createDirectories(stored());
        Files.createDirectories(images());
        Files.createDirectories(tpms());
        Files.setPosixFilePermissions(
                Files.writeString(
                        Files.createDirectory(directory.resolve("bin")).resolve("swtpm"), SWTPM),
                PosixFilePermissions.fromString("rwxr-xr-x"));
        site = shell("site", List.of("unshare", "--mount", "--net", "sh"));
    }

    static String missing() {
        return Files.isExecutable(Path.of("/usr/bin/bindfs")) && Files.exists(Path.of("/dev/fuse"))
                ? LibvirtMachines.missing()
                : "needs bindfs and /dev/fuse";
    }

    /** Gives the memory a socket of its own, as {@code move-memory} does. Call it before {@link #start}. */
    void bypassTunnel() {
        isTunnelled = false;
    }

    /** Adds a line to each host's configuration. Call it before {@link #start}. */
    void set(String line) {
        settings.append(line).append('\n');
    }

    void start() throws Exception {
        tell(site, "ip link set lo up && mount -t tmpfs -o size=2m none domains && mkdir locked");
        tell(site, "setpriv --pdeathsig KILL " + MOUNT + "-f stored locked &");
        tell(site, "until mountpoint -q locked; do sleep .05; done; touch site.up");
        await("the site is up", () -> Files.exists(directory.resolve("site.up")));
        String pool = """
                pool = Days
                generation = 5d1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77
                statefile = %s
                vms = 16
                timings = balanced
                """.formatted(directory.resolve("statefile"))
                + hosts.stream()
                        .map(host -> "host." + host + " = " + LibvirtPair.id(host) + " 127.0.0." + host.substring(1)
                                + ":21694\n")
                        .collect(Collectors.joining());
        Path file = Files.writeString(directory.resolve("pool.conf"), pool);
        run(Stream.concat(liveset.stream(), Stream.of("format", "--pool", file.toString()))
                .toArray(String[]::new));
        for (String host : hosts) {
            Files.writeString(
                    directory.resolve(host + ".conf"),
                    pool
                            + settings
                            + """
                    name = %s
                    state-dir = %s
                    memory = 1 GiB
                    domains = %s
                    libvirt = %s
                    move-to = %s
                    %s
                    """.formatted(
                                            host,
                                            state(host),
                                            machines.definitions(),
                                            machines.uri(host),
                                            machines.uri("{host}"),
                                            isTunnelled ? "" : "move-memory = " + machines.memoryUri("{host}")));
            powerOn(host);
        }
        for (String host : hosts) {
            startDaemon(host);
        }
        awaitWhole();
        await("HA is on", () -> ask("h1", "ha on").code() == 0);
    }

    /** Gives the definitions room for firmware files. */
    void enlargeDefinitions() throws IOException {
        tell(site, "mount -o remount,size=32m domains");
    }

    /** Mounts another share on both machines, and returns its path there. */
    Path addShare(String name) throws Exception {
        for (String host : hosts) {
            type(host, "mkdir -p %1$s %1$s.stored && %2$s%1$s.stored %1$s".formatted(name, MOUNT));
        }
        return directory.resolve(name);
    }

    /** Its standard input is a pipe from here, so it ends with the test, however that ends. */
    private Process shell(String name, List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(name + ".log").toFile()))
                .start();
    }

    private static void tell(Process shell, String line) throws IOException {
        shell.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        shell.getOutputStream().flush();
    }

    String command(String host, String... words) {
        return Stream.of(liveset, List.of(words), List.of("--config", host + ".conf"))
                        .flatMap(List::stream)
                        .map(ShellWords::quote)
                        .collect(Collectors.joining(" "))
                + " </dev/null";
    }

    private Path state(String host) {
        return directory.resolve(host + ".state");
    }

    /** The images as the machines see them. */
    Path images() {
        return directory.resolve("images");
    }

    /** The same images on one mount for all machines, so that each sees the others' locks, as with NFSv4. */
    Path lockedImages() {
        return directory.resolve("locked");
    }

    /** The images as their server sees them. */
    Path stored() {
        return directory.resolve("stored");
    }

    Path tpms() {
        return directory.resolve("tpms");
    }

    /** The shared definitions as this process reaches them. */
    Path definitions() {
        return Path.of("/proc/" + site.pid() + "/root" + machines.definitions());
    }

    /** Boots the machine and its libvirtd, but not the daemon. */
    void powerOn(String host) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("nsenter", "--target", Long.toString(site.pid()), "--mount", "--net"));
        command.addAll(List.of("env", "PATH=" + directory.resolve("bin") + ":" + System.getenv("PATH")));
        command.addAll(List.of("unshare", "--mount", "sh", "-c", OWN_ETC, "sh"));
        command.addAll(machines.around(host, LibvirtPair.id(host), List.of("sh")));
        power.put(host, shell(host, command));
        boots.put(host, UUID.randomUUID());
        tell(power.get(host), "export LIBVIRT_DEFAULT_URI=" + ShellWords.quote(machines.uri(host)));
        tell(power.get(host), "liveset() { " + command(host).replace(" --config ", " \"$@\" --config ") + "; }");
        type(
                host,
                MOUNT + "stored images && " + MOUNT + "domains domains && mkdir -p /var/lib/libvirt/swtpm && " + MOUNT
                        + "tpms /var/lib/libvirt/swtpm");
        await("libvirtd answers on " + host, () -> machines.virsh(host, "list") != null);
    }

    /** Runs a line in the machine's shell, and returns its output. Fails the test if the line fails. */
    String type(String host, String line) throws Exception {
        Path code = directory.resolve("code");
        Files.deleteIfExists(code);
        tell(power.get(host), "cd " + directory + "; (" + line + ") </dev/null >said 2>&1; echo $? >code");
        await(line + " has ended", () -> Files.size(code) > 0);
        String said = Files.readString(directory.resolve("said"));
        assertEquals("0", Files.readString(code).strip(), said);
        return said;
    }

    /** Like {@link #type}, for a line that may fail. */
    String attempt(String host, String line) throws Exception {
        return type(host, "(" + line + ") || true");
    }

    /** Copies the shared files of running daemons. It tries again, because they rename files while cp reads. */
    void copySharedFiles(String host, String to) throws Exception {
        String copy = "rm -rf %1$s && cp -a domains %1$s && echo copied".formatted(to);
        await("a whole copy of the shared files", () -> attempt(host, copy).contains("copied"));
    }

    void powerOff(String host) throws Exception {
        List<ProcessHandle> all = power.get(host).descendants().toList();
        power.get(host).destroyForcibly();
        await(
                host + " is off",
                () -> all.stream().allMatch(one -> one.info().command().isEmpty()));
    }

    /** A daemon that fences itself is started again, as its service would be. */
    void startDaemon(String host) throws IOException {
        String daemon =
                command(host, "host", "--retry", "--boot-id", boots.get(host).toString());
        tell(
                power.get(host),
                "while :; do setsid " + daemon + " & echo $! >" + host + ".pid; wait $!; sleep 1; done & service=$!");
    }

    /** Creates a {@link WitnessGuest}'s disk among the images. */
    void createDisk(String name) throws Exception {
        Path sector = Files.write(directory.resolve("sector"), WitnessGuest.bootSector());
        run(
                "qemu-img",
                "convert",
                "-f",
                "raw",
                "-O",
                "qcow2",
                sector.toString(),
                stored().resolve(name).toString());
        run("qemu-img", "resize", stored().resolve(name).toString(), "32M");
    }

    /** The files that were open on the host fail for good, while their paths work, as after an expired NFS lease. */
    void replaceMount(String host) throws Exception {
        // The forced attempt ends the connection to bindfs, even if the mount is busy.
        type(host, "(umount -f images || umount -l images) && " + MOUNT + "stored images");
    }

    /** Keeps a {@link WitnessGuest} from making requests and from seeing its power button, until {@link #wake}. */
    void idle(String host, String vm, Path log) throws Exception {
        machines.virsh(host, "blkdeviotune " + vm + " vda --live --total-bytes-sec 1");
        awaitSilence(log);
    }

    void wake(String host, String vm) throws Exception {
        machines.virsh(host, "blkdeviotune " + vm + " vda --live --total-bytes-sec 0");
    }

    void awaitSilence(Path log) throws Exception {
        await("the guest is silent", () -> {
            long size = Files.size(log);
            return !within(Duration.ofSeconds(2), () -> Files.size(log) > size);
        });
    }

    /** The VMs keep running. */
    void endDaemon(String host, String signal) throws Exception {
        tell(power.get(host), "kill $service; kill -" + signal + " $(cat " + host + ".pid)");
        await("the daemon has ended", () -> !ControlClient.isAnswered(state(host)));
    }

    Reply ask(String host, String words) {
        try {
            return ControlClient.ask(state(host), List.of(words.split(" ", -1)));
        } catch (LivesetException e) {
            return new Reply(1, e.getMessage());
        }
    }

    void awaitWhole() throws Exception {
        for (String host : hosts) {
            await(
                    "all hosts are online",
                    () -> ask(host, "status").text().contains(hosts.size() + " of " + hosts.size() + " hosts online"));
        }
    }

    /** An exception from a file or from virsh means "not yet". */
    static void await(String what, Callable<Boolean> condition) throws Exception {
        if (!within(LIMIT, condition)) {
            throw new StuckException("gave up waiting until " + what);
        }
    }

    static boolean within(Duration limit, Callable<Boolean> condition) throws Exception {
        long until = System.nanoTime() + limit.toNanos();
        do {
            try {
                if (condition.call()) {
                    return true;
                }
            } catch (IOException e) {
                // Not yet.
            }
            LockSupport.parkNanos(300_000_000L);
        } while (until - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted());
        return false;
    }

    @Override
    public void close() {
        power.values().forEach(Process::destroyForcibly);
        site.destroyForcibly();
    }
}
