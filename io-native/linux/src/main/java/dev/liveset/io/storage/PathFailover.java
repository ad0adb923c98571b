package dev.liveset.io.storage;

import dev.liveset.Timings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * How long I/O stalls when a path to a disk fails. It is read from the kernel, because multipathd overrides the
 * configuration of iscsid, and a changed file takes effect only at the next login.
 *
 * @param seconds the longest stall
 * @param multipath whether another path can take over afterwards
 * @param settings the settings that add up to the stall
 */
record PathFailover(long seconds, boolean multipath, String settings) {
    /** Returns the slowest iSCSI or Fibre Channel path among the layers of a disk, if it has any. */
    static Optional<PathFailover> of(Path classes, List<BlockLayer> layers) throws IOException {
        List<PathFailover> paths = new ArrayList<>();
        for (BlockLayer layer : layers) {
            if (layer.iscsiSession().isPresent()) {
                paths.add(iscsi(classes, layer.directory(), layer.iscsiSession().get(), layer.isPath()));
            } else if (layer.fibreChannelPort().isPresent()) {
                Path remote = classes.resolve("fc_remote_ports")
                        .resolve(layer.fibreChannelPort().get());
                String name = Sysfs.text(remote.resolve("fast_io_fail_tmo")).matches("\\d+")
                        ? "fast_io_fail_tmo"
                        : "dev_loss_tmo";
                long seconds = seconds(remote.resolve(name));
                paths.add(new PathFailover(seconds, layer.isPath(), name + " " + seconds + " s"));
            }
        }
        return paths.stream().max(Comparator.comparingLong(PathFailover::seconds));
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

    private static long seconds(Path file) throws IOException {
        String text = Sysfs.text(file);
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
        long tolerated = timings.proof().storageStall().nanos();
        return multipath && TimeUnit.SECONDS.toNanos(seconds) > tolerated
                ? Optional.of("path failover takes up to " + seconds + " s, but "
                        + TimeUnit.NANOSECONDS.toSeconds(tolerated) + " s are tolerated")
                : Optional.empty();
    }
}
