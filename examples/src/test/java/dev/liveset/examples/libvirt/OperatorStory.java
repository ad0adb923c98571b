package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.daemon.control.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Stories that share one {@link DaemonPair}, in which an administrator types commands. Each story has its own VMs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OperatorStory {
    Path directory;
    DaemonPair pair;
    Advice advice;

    @BeforeAll
    void powerOn(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws Exception {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        directory = temporary;
        pair = new DaemonPair(directory, System.getProperty("liveset.days.jar", ""), hosts());
        advice = new Advice(pair);
        configure();
        pair.start();
    }

    void configure() {}

    List<String> hosts() {
        return LibvirtPair.NAMES;
    }

    @AfterAll
    void powerOff() {
        if (pair != null) {
            pair.close();
        }
    }

    /** Defines a {@link WitnessGuest}, whose disk has a folder of its own. */
    void define(String host, String vm, String devices) throws Exception {
        Files.createDirectory(pair.stored().resolve(vm));
        pair.createDisk(vm + "/disk.qcow2");
        String xml = WitnessGuest.definition(vm, "", disk(vm), log(vm)).replace("</devices>", devices + "</devices>");
        pair.type(host, "virsh define " + Files.writeString(directory.resolve(vm + ".xml"), xml));
    }

    /** Leaves a protected guest counting on h1. */
    void protect(String vm) throws Exception {
        define("h1", vm, "");
        pair.type("h1", "liveset vm protect " + vm);
        start(vm, "h1");
    }

    Path disk(String vm) {
        return pair.images().resolve(vm + "/disk.qcow2");
    }

    Path log(String vm) {
        return directory.resolve(vm + ".serial");
    }

    /** Returns one of the VM's shared files. */
    Path shared(String vm, String ending) {
        return pair.definitions().resolve(order("vm get " + vm + " uuid") + ending);
    }

    static String drive(String device, Object file, String target) {
        return "<disk type='file' device='%s'><driver type='raw'/><source file='%s'/><target dev='%s'/></disk>"
                .formatted(device, file, target);
    }

    String order(String words) {
        Reply reply = pair.ask("h1", words);
        assertEquals(0, reply.code(), reply::text);
        return reply.text();
    }

    void start(String vm, String host) throws Exception {
        awaitRuledOut(vm, hosts -> !hosts.contains(host));
        assertHas(order("--wait vm start " + vm + " " + host), "running on " + host);
        assertCountsOn(vm);
    }

    void stop(String vm) {
        order("--wait vm stop " + vm);
    }

    /** Stops a guest that ignores the power button, as one that is still in its UEFI firmware does. */
    void powerOff(String vm) {
        order("--wait --force vm stop " + vm);
    }

    /** Orders a start, and returns the reason for its failure as the other host has it. */
    String refusal(String vm) throws Exception {
        order("vm start " + vm + " h1");
        await(vm + " is refused", () -> pair.ask("h2", "vm show " + vm).text().contains("it failed to start"));
        return pair.ask("h2", "vm show " + vm)
                .text()
                .lines()
                .filter(line -> line.contains("it failed to start"))
                .findFirst()
                .orElseThrow();
    }

    /** The guest must have lost no write, and must never have run twice. */
    void assertCountsOn(String vm) throws Exception {
        int count = WitnessGuest.lines(log(vm)).size();
        await(vm + " counts", () -> WitnessGuest.lines(log(vm)).size() > count + 2);
        assertEquals(List.of(), WitnessGuest.judge(WitnessGuest.lines(log(vm))));
    }

    /** A new time on the definition brings every host's next check forward. */
    void awaitRuledOut(String vm, Predicate<String> hosts) throws Exception {
        Files.setLastModifiedTime(shared(vm, ".xml"), FileTime.from(Instant.now()));
        await("the hosts have checked " + vm, () -> hosts.test(order("vm get " + vm + " cannot-start-on")));
    }

    /** Returns the problems and warnings of doctor in which the pattern is found, each with its fix. */
    String doctor(String host, String pattern) throws Exception {
        String report = pair.attempt(host, "liveset doctor --here");
        assertHas(report, "The statefile");
        assertFalse(report.contains("UNKNOWN"), report);
        return Stream.of(report.split("\n  (?=\\S)", -1))
                .filter(finding -> finding.startsWith("PROBLEM") || finding.startsWith("WARNING"))
                .filter(Pattern.compile(pattern).asPredicate())
                .collect(Collectors.joining("\n"));
    }

    /** Returns each block of commands under this heading of LIBVIRT.md, as one line. */
    List<String> recipe(String heading) throws IOException {
        String section = Files.readString(Path.of("../core/docs/operate/LIBVIRT.md"))
                .split("### " + heading + "\n", 2)[1]
                .split("\n#", 2)[0];
        return Stream.of(section.split("\n\n", -1))
                .filter(block -> block.startsWith("    "))
                .map(block -> block.strip()
                        .replace("\\\n", "")
                        .replace("\n", " &&")
                        .replace("/srv/nfs2", directory + "/second")
                        .replace("/srv/nfs", pair.images().toString())
                        .replace("/backup", directory + "/backup"))
                .toList();
    }

    void follow(String host, String message) throws Exception {
        assertFalse(advice.follow(host, message).isEmpty(), () -> "This has no command: " + message);
    }

    static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
