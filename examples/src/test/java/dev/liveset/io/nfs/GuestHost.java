package dev.liveset.io.nfs;

import dev.liveset.VmId;
import dev.liveset.recovery.PoolLink;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.files.MountTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One boot of a host in {@link NfsLocksGuest}. It has a network namespace and a name of its own, and so is a separate
 * client of the kernel's NFS server. It also stands in for its pool, whose proofs a story supplies.
 */
final class GuestHost implements PoolLink {
    private static final String SERVER = "10.9.0.1";
    private static final String TOOL = "LD_LIBRARY_PATH=/tools /tools/";
    private static final AtomicInteger BOOTS = new AtomicInteger(1);

    final Path root;
    final List<String> resets = new CopyOnWriteArrayList<>();
    final List<String> warnings = new CopyOnWriteArrayList<>();
    final String incarnation;

    private final int number = BOOTS.incrementAndGet();
    private final long namespaces;

    /** Boots the host, which has no mounts yet. */
    GuestHost(String name) throws IOException, InterruptedException {
        incarnation = name + "." + number;
        root = Path.of("/hosts", incarnation);
        Process first = start("exec unshare -n -u sh -c 'hostname " + name + "; echo; exec sleep 9999'");
        first.getInputStream().read();
        namespaces = first.pid();
        shell(TOOL + "ip link add v" + number + " type veth peer name eth0 netns " + namespaces
                + " && ip addr add " + SERVER + " dev v" + number
                + " && ip link set v" + number + " up"
                + " && ip route add " + address() + " dev v" + number
                + " && " + inside("sh -c 'ip addr add " + address() + "/24 dev eth0 && ip link set eth0 up'"));
        for (String file : List.of("etc/hostname", "proc/sys/kernel/hostname")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.setLastModifiedTime(Files.writeString(root.resolve(file), name + "\n"), FileTime.fromMillis(0));
        }
        for (String common : List.of("proc/stat", "proc/locks", "sys")) {
            Files.createSymbolicLink(root.resolve(common), Path.of("/", common));
        }
        Files.createDirectories(root.resolve("proc/self"));
    }

    private String address() {
        return "10.9.0." + number;
    }

    private String inside(String command) {
        return "nsenter -t " + namespaces + " -n -u " + command;
    }

    /** Mounts a directory of the export with SETUP's options, and returns the mount point. */
    Path mount(String directory, String version) throws IOException, InterruptedException {
        Path point = Files.createDirectories(root.resolve("nfs" + version));
        shell(inside("mount -t nfs4 -o vers=" + version + ",hard,addr=" + SERVER + ",clientaddr=" + address() + " "
                + SERVER + ":/" + directory + " " + point));
        Files.write(
                root.resolve("proc/self/mountinfo"),
                MountTable.lines(Path.of("/proc/self/mountinfo")).stream()
                        .filter(line -> line.contains(" " + root + "/"))
                        .toList());
        return point;
    }

    void cut() throws IOException, InterruptedException {
        shell("ip link set v" + number + " down");
    }

    void reconnect() throws IOException, InterruptedException {
        shell("ip link set v" + number + " up && ip route add " + address() + " dev v" + number);
    }

    /** Starts what {@code LinuxHost} starts. */
    NfsFailover join() {
        NfsFailover failover = new NfsFailover(root);
        failover.attach(this);
        return failover;
    }

    /** A QEMU process that keeps an image open and locked. */
    static final class Qemu {
        private final Process process;
        private final BufferedReader answers;

        /** Returns once the first write has succeeded. */
        Qemu(Path image, String cache) throws IOException {
            process = start(TOOL + "qemu-io -f qcow2 -t " + cache + " " + image);
            answers = process.inputReader(StandardCharsets.UTF_8);
            String first = write();
            if (!first.equals("written")) {
                throw new IOException("QEMU has not started: " + first);
            }
        }

        /** Returns "written" once the data is on the server, or else QEMU's complaint. */
        String write() throws IOException {
            process.getOutputStream().write("write -f 0 4k\n".getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                if (line.contains("wrote")) {
                    return "written";
                } else if (!line.contains("ops/sec")) {
                    return line.replace("qemu-io> ", "");
                }
            }
            return "it has ended";
        }

        void end() throws IOException, InterruptedException {
            process.getOutputStream().close();
            process.waitFor();
        }
    }

    private static Process start(String command) throws IOException {
        return new ProcessBuilder("/bin/sh", "-c", command)
                .redirectErrorStream(true)
                .start();
    }

    static void shell(String command) throws IOException, InterruptedException {
        Process process = start(command);
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + ": " + said.strip());
        }
    }

    @Override
    public Optional<String> incarnation() {
        return Optional.of(incarnation);
    }

    @Override
    public List<String> resetIncarnations() {
        return List.copyOf(resets);
    }

    @Override
    public boolean warn(VmId vm, String sentence) {
        return warnings.add(sentence);
    }

    @Override
    public int self() {
        return 0;
    }

    @Override
    public boolean isLive(int host) {
        return true;
    }

    @Override
    public Optional<Set<VmId>> get() {
        return Optional.empty();
    }

    @Override
    public Custody custody(VmId vm) {
        return Custody.UNKNOWN;
    }

    @Override
    public Optional<VmRecord> find(VmId vm) {
        return Optional.empty();
    }

    @Override
    public void reportMirrored(VmId vm, boolean isMirrored) {}
}
