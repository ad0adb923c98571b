package dev.liveset.io.probe;

import dev.liveset.VmId;
import dev.liveset.member.Problem;
import dev.liveset.runtime.files.ProgramRun;
import dev.liveset.runtime.files.SystemdUnits;
import dev.liveset.words.ShellWords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Xen host whose dom0 this process runs in. It asks {@code xl}, because libvirt sees only its own guests. */
public final class XenHost {
    /** The URI of libvirt's Xen driver. */
    public static final String LIBVIRT = "xen:///system";

    private static final long XL_SECONDS = 30;
    /** A line of {@code xl list -v}: name, ID, memory, vCPUs, state, CPU time and UUID. */
    private static final Pattern DOMAIN = Pattern.compile(
            "(?m)^(.+?) +([0-9]+) +([0-9]{1,12}) +[0-9]+ +(\\S{6}) +[0-9.]+ +([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

    /** Returns whether libvirt runs the domain. */
    public interface Managed {
        boolean test(VmId domain) throws IOException, InterruptedException;
    }

    private record Domain(String name, String id, long memoryMib, boolean isDying, VmId uuid) {
        /** Xen also has domains for its store and for the device models of HVM guests. */
        boolean isGuest() {
            return !id.equals("0") && !isDying && !name.matches("Xenstore|.*-dm");
        }
    }

    private final Path root;

    private XenHost(Path root) {
        this.root = root;
    }

    /**
     * Returns empty unless this is dom0.
     *
     * @param root the root of the file system that holds {@code /proc}, {@code /etc} and {@code /usr}
     */
    public static Optional<XenHost> find(Path root) {
        try {
            return Files.readString(root.resolve("proc/xen/capabilities")).contains("control_d")
                    ? Optional.of(new XenHost(root))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether Xen was booted with a size for dom0. Otherwise each guest takes its memory from dom0. */
    public boolean hasFixedDom0() throws IOException, InterruptedException {
        return info("xen_commandline").contains("dom0_mem=");
    }

    /** Returns the memory of the whole machine, of which dom0's kernel sees only its own part. */
    public long totalMemoryMib() throws IOException, InterruptedException {
        return mib("total_memory");
    }

    /** Returns the memory that is free or used by guests, less a share for Xen's own tables for each guest. */
    public long guestMemoryMib() throws IOException, InterruptedException {
        long mib = mib("free_memory")
                + guests().stream().mapToLong(Domain::memoryMib).sum();
        return mib - mib / 32;
    }

    /** Reports {@code xendomains} if it is enabled. Debian installs it as a SysV script, others as a unit. */
    public Optional<Problem> xendomains() throws IOException {
        return SystemdUnits.isEnabled(root, "xendomains.service")
                ? Optional.of(Problem.of(
                        "xendomains",
                        "",
                        "xendomains is enabled. It saves guests at shutdown and restores them at boot, when they may"
                                + " already be running on another host.",
                        "Disable it: systemctl disable xendomains"))
                : Optional.empty();
    }

    /** Reports each guest that libvirt does not know. */
    public List<Problem> strayGuests(Managed libvirt) throws IOException, InterruptedException {
        List<Domain> strays = new ArrayList<>();
        for (Domain guest : guests()) {
            if (!libvirt.test(guest.uuid)) {
                strays.add(guest);
            }
        }
        if (!strays.isEmpty()) { // One of libvirt's guests may have stopped since the listing.
            List<String> left = guests().stream().map(Domain::id).toList();
            strays.removeIf(guest -> !left.contains(guest.id));
        }
        return strays.stream().map(guest -> stray(guest.name)).toList();
    }

    private static Problem stray(String name) {
        return Problem.of(
                "xl",
                name,
                "The guest " + name + " was started outside libvirt, for example by xl. The pool does not protect it,"
                        + " count its memory, or notice if it is a second copy of a VM.",
                "Shut it down, and start it through libvirt or the pool: xl shutdown " + ShellWords.quote(name));
    }

    private List<Domain> guests() throws IOException, InterruptedException {
        return parse(xl("list", "-v"));
    }

    /** Returns the names of the guests in the output of {@code xl list -v}, which may be that of another host. */
    public static Map<UUID, String> guestsIn(String listing) {
        Map<UUID, String> guests = new LinkedHashMap<>();
        parse(listing).forEach(guest -> guests.put(guest.uuid.uuid(), guest.name));
        return guests;
    }

    private static List<Domain> parse(String listing) {
        return DOMAIN.matcher(listing)
                .results()
                .map(line -> new Domain(
                        line.group(1),
                        line.group(2),
                        Long.parseLong(line.group(3)),
                        line.group(4).endsWith("d"),
                        VmId.parse(line.group(5))))
                .filter(Domain::isGuest)
                .toList();
    }

    private long mib(String key) throws IOException, InterruptedException {
        String value = info(key);
        if (!value.matches("[0-9]{1,12}")) {
            throw new IOException("'xl info' does not report " + key);
        }
        return Long.parseLong(value);
    }

    private String info(String key) throws IOException, InterruptedException {
        Matcher line = Pattern.compile("(?m)^" + key + " *: *(.*)").matcher(xl("info"));
        return line.find() ? line.group(1).strip() : "";
    }

    private String xl(String... arguments) throws IOException, InterruptedException {
        Path program = Stream.of("usr/sbin/xl", "usr/local/sbin/xl")
                .map(root::resolve)
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("Xen's tool xl is not installed"));
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        OptionalInt code = ProgramRun.run(
                new ProcessBuilder(command).redirectErrorStream(true),
                new byte[0],
                Duration.ofSeconds(XL_SECONDS),
                said::writeBytes);
        // The names of guests reach terminals.
        String output = said.toString(StandardCharsets.UTF_8).replaceAll("[\\p{C}&&[^\\n\\t]]", ".");
        if (code.orElse(-1) != 0) {
            String why =
                    code.isEmpty() ? "it hangs" : output.lines().findFirst().orElse("no reason given");
            throw new IOException("'xl " + arguments[0] + "' failed: " + why);
        }
        return output;
    }
}
