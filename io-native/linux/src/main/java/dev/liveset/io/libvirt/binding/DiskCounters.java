package dev.liveset.io.libvirt.binding;

import dev.liveset.VmId;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * QEMU's count of a guest's requests to one disk, since its process began. libvirt's own statistics leave the failed
 * ones out.
 *
 * @param device QEMU's path of the guest's device
 * @param node QEMU's name for the disk's top image
 * @param lastRequestNanos a time of {@link System#nanoTime} at or after which the last request has ended
 */
public record DiskCounters(String device, String node, Requests done, Requests failed, long lastRequestNanos) {
    private static final String DEVICE = "\"qdev\":\\s*\"(?<device>(?:/machine/peripheral/)?(?<alias>[^\"/]*)[^\"]*)\"";
    private static final String NODE = "\"node-name\":\\s*\"(?<node>[#\\w.-]*)\"";
    private static final String NUMBER = "\"(?<key>\\w+)\":\\s*(?<number>\\d{1,18})";
    private static final Pattern TOKEN =
            Pattern.compile(DEVICE + "|" + NODE + "|" + NUMBER + "|\"(?:[^\"\\\\]|\\\\.)*+\"|[{}]");

    /** The answer, then a disk, then its counters. Those of the disk's images lie deeper. */
    private static final int DISK_DEPTH = 2;

    /** A number of requests of each kind. */
    public record Requests(long reads, long writes, long flushes) {
        public static final Requests NONE = new Requests(0, 0, 0);

        public Requests minus(Requests earlier) {
            return new Requests(reads - earlier.reads, writes - earlier.writes, flushes - earlier.flushes);
        }

        public boolean isAtLeast(Requests other) {
            return reads >= other.reads && writes >= other.writes && flushes >= other.flushes;
        }
    }

    public DiskCounters withoutFailedWrites() {
        return new DiskCounters(device, node, done, new Requests(failed.reads, 0, failed.flushes), lastRequestNanos);
    }

    /** Returns the counters of a running domain by the aliases of its disks; none unless QEMU runs it. */
    public static Map<String, DiskCounters> of(long connection, VmId vm) throws LibvirtException {
        if (!Domains.isQemu(connection)) {
            return Map.of();
        }
        return Domains.on(connection, vm, domain -> {
                    long askedNanos = System.nanoTime();
                    return parse(QemuCalls.ask(domain, "query-blockstats", ""), askedNanos);
                })
                .orElse(Map.of());
    }

    /**
     * Lets QEMU read the disk's first sector in the background, through the files or connections that it has open. The
     * outcome shows in the next counters, and the guest sees nothing of it.
     */
    public boolean beginRead(long connection, VmId vm) throws LibvirtException {
        String line = "qemu-io -d " + device + " \\\"aio_read -q 0 512\\\"";
        String arguments = "\"command-line\":\"" + line + "\"";
        return Domains.on(connection, vm, domain -> QemuCalls.ask(domain, "human-monitor-command", arguments))
                .isPresent();
    }

    static Map<String, DiskCounters> parse(String answer, long askedNanos) {
        Map<String, DiskCounters> disks = new HashMap<>();
        Map<String, Long> numbers = new HashMap<>();
        String alias = "";
        String device = "";
        String node = "";
        int depth = 0;
        Matcher token = TOKEN.matcher(answer);
        while (token.find()) {
            if (token.group("alias") != null) {
                alias = token.group("alias");
                device = token.group("device");
            } else if (token.group("node") != null && depth == DISK_DEPTH) {
                node = token.group("node");
            } else if (token.group("key") != null && depth == DISK_DEPTH + 1) {
                numbers.put(token.group("key"), Long.parseLong(token.group("number")));
            } else if (token.group().equals("{")) {
                depth++;
            } else if (token.group().equals("}") && depth-- == DISK_DEPTH) {
                if (!alias.isEmpty()) {
                    long lastNanos = askedNanos - numbers.getOrDefault("idle_time_ns", Long.MAX_VALUE / 2);
                    disks.put(
                            alias,
                            new DiskCounters(
                                    device, node, requests("", numbers), requests("failed_", numbers), lastNanos));
                }
                alias = "";
                numbers.clear();
            }
        }
        return disks;
    }

    private static Requests requests(String prefix, Map<String, Long> numbers) {
        return new Requests(
                numbers.getOrDefault(prefix + "rd_operations", 0L),
                numbers.getOrDefault(prefix + "wr_operations", 0L),
                numbers.getOrDefault(prefix + "flush_operations", 0L));
    }
}
