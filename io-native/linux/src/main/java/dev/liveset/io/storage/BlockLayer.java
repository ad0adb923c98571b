package dev.liveset.io.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A block device, as sysfs shows it.
 *
 * @param directory its directory, without links
 * @param isPath whether a multipath device lies above it
 */
record BlockLayer(Path directory, boolean isPath) {
    /** Returns a device and all devices below it; nothing if sysfs does not know the name. */
    static List<BlockLayer> stack(Path classes, String device) throws IOException {
        return stack(classes, device, false);
    }

    private static List<BlockLayer> stack(Path classes, String device, boolean isPath) throws IOException {
        Path block = classes.resolve("block").resolve(device);
        List<BlockLayer> layers = new ArrayList<>();
        if (Files.exists(block)) {
            layers.add(new BlockLayer(block.toRealPath(), isPath));
        }
        boolean hasPaths = isPath || Sysfs.text(block.resolve("dm/uuid")).startsWith("mpath-");
        for (Path below : Sysfs.list(block.resolve("slaves"))) {
            layers.addAll(stack(classes, below.getFileName().toString(), hasPaths));
        }
        return layers;
    }

    Optional<String> iscsiSession() {
        return find("/session(\\d+)/");
    }

    Optional<String> fibreChannelPort() {
        return find("/(rport-[^/]+)/");
    }

    /** With NVMe's own multipath, the disk belongs to a subsystem, whose controllers may also be local. */
    boolean isNvmeOverFabrics() throws IOException {
        Optional<String> subsystem = find("^(.*/nvme-subsys\\d+)/");
        for (Path entry : subsystem.isPresent() ? Sysfs.list(Path.of(subsystem.get())) : List.<Path>of()) {
            if (Sysfs.text(entry.resolve("transport")).matches("tcp|rdma|fc")) {
                return true;
            }
        }
        return find("/(nvme-fabrics)/").isPresent();
    }

    Optional<String> rbdId() {
        return find("/rbd(\\d+)(p\\d+)?$");
    }

    boolean isReplicatedByHosts() {
        return find("/(d?rbd)\\d+(p\\d+)?$").isPresent();
    }

    private Optional<String> find(String pattern) {
        return Pattern.compile(pattern)
                .matcher(directory.toString())
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }
}
