package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.files.DomainFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Looks for the processors, huge pages, addresses and ports that a definition names. It only reads, and binds nothing. */
final class HostResources {
    private static final Pattern RANGE = Pattern.compile("(\\^?)([0-9]{1,5})(?:-([0-9]{1,5}))?");
    private static final String LISTENING = "0A";

    private final Path root;
    private final boolean isHere;
    private final Set<String> missing = new LinkedHashSet<>();

    /** @param isHere whether the VM runs on this host, and so may hold the pages and ports itself */
    HostResources(Path root, boolean isHere) {
        this.root = root;
        this.isHere = isHere;
    }

    List<String> missing(Xml domain) {
        if (!domain.attribute("type").equals("xen")) { // dom0 sees only its own share of the machine.
            processors(domain);
            hugePages(domain);
        }
        domain.child("devices").children().forEach(this::listener);
        return List.copyOf(missing);
    }

    static boolean asksNumad(Xml domain) {
        return Stream.of(domain.child("vcpu"), domain.child("numatune").child("memory"))
                .anyMatch(element -> element.attribute("placement").equals("auto"));
    }

    private void processors(Xml domain) {
        online("processor", "cpu", domain.child("vcpu").attribute("cpuset"));
        domain.child("cputune").children().forEach(pin -> online("processor", "cpu", pin.attribute("cpuset")));
        domain.child("numatune").children().forEach(tune -> online("NUMA node", "node", tune.attribute("nodeset")));
        if (asksNumad(domain)
                && Stream.of("usr/bin/numad", "usr/sbin/numad")
                        .map(root::resolve)
                        .noneMatch(Files::exists)) {
            missing.add("numad is not installed");
        }
    }

    private void online(String what, String kind, String set) {
        BitSet absent = numbers(set);
        absent.andNot(numbers("0," + read("sys/devices/system/" + kind + "/online")));
        if (!absent.isEmpty()) {
            missing.add("this host has no " + what + " " + absent.nextSetBit(0));
        }
    }

    private static BitSet numbers(String set) {
        BitSet numbers = new BitSet();
        RANGE.matcher(set).results().forEach(range -> {
            int from = Integer.parseInt(range.group(2));
            int to = range.group(3) == null ? from : Math.max(from, Integer.parseInt(range.group(3)));
            numbers.set(from, to + 1, range.group(1).isEmpty());
        });
        return numbers;
    }

    private void hugePages(Xml domain) {
        if (!domain.child("memoryBacking").has("hugepages")) {
            return;
        }
        List<Xml> pages = domain.child("memoryBacking").child("hugepages").all("page");
        List<Xml> cells = domain.child("cpu").child("numa").all("cell");
        Map<Long, Long> kibBySize = new TreeMap<>();
        if (cells.isEmpty()) {
            kibBySize.put(pageKib(pages, 0), kib(domain.child("memory").content(), domain.child("memory")));
        }
        for (int cell = 0; cell < cells.size(); cell++) {
            kibBySize.merge(pageKib(pages, cell), kib(cells.get(cell).attribute("memory"), cells.get(cell)), Long::sum);
        }
        kibBySize.remove(0L);
        kibBySize.forEach((size, kib) -> {
            long needed = (kib + size - 1) / size;
            long reserved = isHere ? count(size, "nr") : count(size, "free") - count(size, "resv");
            if (reserved + count(size, "nr_overcommit") - count(size, "surplus") < needed) {
                missing.add("this host has fewer than " + needed + " free huge pages of " + size + " KiB");
            }
        });
    }

    /** Returns 0 if this NUMA cell of the guest has ordinary pages. */
    private long pageKib(List<Xml> pages, int cell) {
        if (pages.isEmpty()) {
            return number(read("proc/meminfo").replaceFirst("(?s).*Hugepagesize: *([0-9]+).*", "$1"));
        }
        return Stream.concat(
                        pages.stream()
                                .filter(page ->
                                        numbers(page.attribute("nodeset")).get(cell)),
                        pages.stream().filter(page -> page.attribute("nodeset").isEmpty()))
                .map(page -> kib(page.attribute("size"), page))
                .findFirst()
                .orElse(0L);
    }

    private static long kib(String amount, Xml element) {
        return (long)
                Math.ceil(DomainFile.bytes(amount, element.attribute("unit")).orElse(0.0) / 1024);
    }

    private long count(long sizeKib, String kind) {
        return number(read("sys/kernel/mm/hugepages/hugepages-" + sizeKib + "kB/" + kind + "_hugepages"));
    }

    private void listener(Xml device) {
        if (device.name().equals("graphics")) {
            String address = device.child("listen").attributes().getOrDefault("address", device.attribute("listen"));
            for (String port : device.attribute("autoport").equals("yes")
                    ? List.of("websocket")
                    : List.of("port", "tlsPort", "websocket")) {
                listens(address, device.attribute(port));
            }
        }
        for (Xml source : device.all("source")) {
            if (source.attribute("mode").equals("bind")) {
                listens(
                        source.attribute("host"),
                        device.attribute("type").equals("tcp") ? source.attribute("service") : "");
            } else if (device.attribute("type").equals("server")) {
                listens(source.attribute("address"), source.attribute("port"));
            }
            listens(source.child("local").attribute("address"), "");
        }
        device.all("backend").forEach(this::listener);
    }

    private void listens(String name, String tcpPort) {
        try {
            InetAddress address = InetAddress.getByName(name); // No name means the loopback address, as in libvirt.
            if (!address.isAnyLocalAddress()
                    && !address.isLoopbackAddress()
                    && NetworkInterface.getByInetAddress(address) == null) {
                missing.add("this host does not have the address " + name);
            } else if (!isHere && number(tcpPort) > 0 && isTaken(address, number(tcpPort))) {
                missing.add("the port " + tcpPort + " is in use");
            }
        } catch (IOException e) {
            missing.add("this host does not have the address " + name);
        }
    }

    private boolean isTaken(InetAddress address, long port) {
        // The kernel prints an address as words in its own byte order.
        StringBuilder words = new StringBuilder();
        for (ByteBuffer bytes = ByteBuffer.wrap(address.getAddress()).order(ByteOrder.nativeOrder());
                bytes.hasRemaining(); ) {
            words.append(String.format(Locale.ROOT, "%08X", bytes.getInt()));
        }
        String local = address.isAnyLocalAddress() ? "\\w+" : "(0+|(0+FFFF0*)?" + words + ")";
        return Pattern.compile(String.format(Locale.ROOT, ": %s:%04X \\S+ %s ", local, port, LISTENING))
                .matcher(read("proc/net/tcp") + read("proc/net/tcp6"))
                .find();
    }

    private static long number(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    private String read(String file) {
        return HostDevices.line(root.resolve(file));
    }
}
