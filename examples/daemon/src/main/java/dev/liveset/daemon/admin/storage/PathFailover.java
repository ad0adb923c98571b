package dev.liveset.daemon.admin.storage;

import dev.liveset.Timings;
import dev.liveset.daemon.config.StatefileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How long I/O stalls when a path to a disk fails. It is read from the kernel, because multipathd overrides the
 * configuration of iscsid, and a changed file takes effect only at the next login.
 *
 * @param seconds the longest stall
 * @param multipath whether another path can take over afterwards
 * @param settings the settings that add up to the stall
 */
public record PathFailover(long seconds, boolean multipath, String settings) {
    private static final Pattern SESSION = Pattern.compile("/session(\\d+)/");
    private static final Pattern PORT = Pattern.compile("/(rport-[^/]+)/");

    /** Says why these timings are too short for the paths to a statefile, which need not exist yet. Empty if they are not. */
    public static Optional<String> objection(Path statefile, Timings timings) throws IOException {
        if (StatefileDisk.isEtcd(statefile)) {
            return Optional.empty();
        }
        Path storage = StatefileDisk.locate(statefile).toAbsolutePath();
        while (!Files.exists(storage)) {
            storage = storage.getParent();
        }
        return of(storage).flatMap(path -> path.against(timings).map(why -> why + " (" + path.settings + ")"));
    }

    /** Returns the slowest path of the iSCSI or Fibre Channel disk that holds a file or is a device; else nothing. */
    static Optional<PathFailover> of(Path storage) throws IOException {
        Path real = storage.toRealPath();
        Path device = Files.isRegularFile(real) || Files.isDirectory(real)
                ? Path.of(Files.getFileStore(real).name())
                : real;
        return device.startsWith("/dev") && Files.exists(device)
                ? of(Path.of("/sys/class"), device.toRealPath().getFileName().toString())
                : Optional.empty();
    }

    static Optional<PathFailover> of(Path classes, String device) throws IOException {
        List<PathFailover> paths = new ArrayList<>();
        collect(classes, device, false, paths);
        return paths.stream().max(Comparator.comparingLong(PathFailover::seconds));
    }

    private static void collect(Path classes, String device, boolean multipath, List<PathFailover> paths)
            throws IOException {
        Path block = classes.resolve("block").resolve(device);
        if (!Files.exists(block)) {
            return;
        }
        if (Files.isDirectory(block.resolve("slaves"))) {
            boolean below = multipath || text(block.resolve("dm/uuid")).startsWith("mpath-");
            try (Stream<Path> parts = Files.list(block.resolve("slaves"))) {
                for (Path part : parts.toList()) {
                    collect(classes, part.getFileName().toString(), below, paths);
                }
            }
        }
        Matcher session = SESSION.matcher(block.toRealPath().toString());
        Matcher port = PORT.matcher(block.toRealPath().toString());
        if (session.find()) {
            paths.add(iscsi(classes, block, session.group(1), multipath));
        } else if (port.find()) {
            Path remote = classes.resolve("fc_remote_ports").resolve(port.group(1));
            String name =
                    text(remote.resolve("fast_io_fail_tmo")).matches("\\d+") ? "fast_io_fail_tmo" : "dev_loss_tmo";
            long seconds = seconds(remote.resolve(name));
            paths.add(new PathFailover(seconds, multipath, name + " " + seconds + " s"));
        }
    }

    private static PathFailover iscsi(Path classes, Path block, String session, boolean multipath) throws IOException {
        Path connection = classes.resolve("iscsi_connection/connection" + session + ":0");
        long interval = seconds(connection.resolve("recv_tmo"));
        long timeout = seconds(connection.resolve("ping_tmo"));
        long recovery = seconds(classes.resolve("iscsi_session/session" + session + "/recovery_tmo"));
        String last =
                (multipath ? " + multipath's fast_io_fail_tmo (or replacement_timeout) " : " + replacement_timeout ")
                        + recovery + " s";
        if (interval == 0 || timeout == 0) {
            // Without pings, only a command that times out reveals the failure.
            long command = seconds(
                    block.resolve(Files.exists(block.resolve("partition")) ? "../device/timeout" : "device/timeout"));
            return new PathFailover(
                    command + recovery, multipath, "iSCSI pings are off: SCSI timeout " + command + " s" + last);
        }
        return new PathFailover(
                interval + timeout + recovery,
                multipath,
                "iSCSI noop_out_interval " + interval + " s + noop_out_timeout " + timeout + " s" + last);
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file).strip() : "";
    }

    private static long seconds(Path file) throws IOException {
        String text = text(file);
        if (!text.matches("\\d{1,10}")) {
            throw new IOException(file + " does not give a time limit");
        }
        return Long.parseLong(text);
    }

    String description() {
        return multipath
                ? "Failover to another path takes up to " + seconds + " s: " + settings + "."
                : "The disk has only one path. If it fails, I/O stalls for up to " + seconds + " s and then fails: "
                        + settings + ".";
    }

    /** Why these timings do not tolerate a failover. Empty if they do, or if there is no other path to wait for. */
    Optional<String> against(Timings timings) {
        long tolerated = timings.proof().storageMargin().nanos();
        return multipath && TimeUnit.SECONDS.toNanos(seconds) > tolerated
                ? Optional.of("path failover takes up to " + seconds + " s, but "
                        + TimeUnit.NANOSECONDS.toSeconds(tolerated) + " s are tolerated")
                : Optional.empty();
    }
}
