package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.LibvirtPair.await;
import static dev.liveset.examples.libvirt.LibvirtPair.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmState;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Idle guests cost few calls, and their changes are still noticed at once. Calls are counted in libvirtd's log and by
 * strace. Time is counted in rounds of the mirror, each of which begins with one listing, so a busy machine changes no result.
 */
@Tag("slow")
@Timeout(120)
class IdleGuestsIT {
    private static final int GUESTS = 12;
    private static final String HOST = "h1";
    private static final Pattern CALL = Pattern.compile("virNetServerProgramDispatch:.* prog=536903814 .*proc=(\\d+)");

    /** Numbers in libvirt's protocol. */
    private static final int LIST = 273;

    private static final int LOOK_UP = 24;

    /** The goal of 15,000 calls a minute, at two rounds a second. */
    private static final int SHARE_CALLS_PER_ROUND = 125;

    @TempDir
    static Path directory;

    private static LibvirtPair pair;
    private static LibvirtHypervisor hypervisor;
    private static final List<VmRecord> VMS = new ArrayList<>();

    @BeforeAll
    @Timeout(240)
    static void startGuests() throws Exception {
        assumeTrue(LibvirtMachines.missing() == null, LibvirtMachines::missing);
        pair = new LibvirtPair(directory);
        hypervisor = pair.host(HOST);
        ByteBuffer halts = ByteBuffer.allocate(1 << 20).putInt(0xfaf4ebfd).putShort(510, (short) 0x55aa);
        Files.write(Path.of(file("halts")), halts.array());
        for (int number = 0; number < GUESTS; number++) {
            VmId id = new VmId(0x4000L, 0x8000_0000_0000_0000L + number);
            VmRecord vm = VmRecord.agile(id, "vm" + number, 16, VmRecord.Protection.RESTART);
            run("qemu-img", "convert", "-O", "qcow2", file("halts"), file(vm.name()));
            Files.writeString(
                    pair.machines.definition(id),
                    "<domain type='qemu'><name>" + vm.name() + "</name><uuid>" + id
                            + "</uuid><memory unit='MiB'>16</memory><os><type>hvm</type></os><devices>"
                            + "<disk type='file'><driver type='qcow2'/><source file='" + file(vm.name())
                            + "'/><target dev='vda' bus='virtio'/></disk><controller type='usb' model='none'/>"
                            + "<memballoon model='none'/></devices></domain>");
            pair.pool.add(id);
            hypervisor.start(vm, new Permit(64, 1, 0, 1));
            VMS.add(vm);
        }
        logCalls();
        awaitIdle();
    }

    @AfterAll
    static void powerOff() {
        if (pair != null) {
            pair.close();
        }
    }

    private static String file(String name) {
        return directory.resolve(name).toString();
    }

    private static void logCalls() throws Exception {
        String socket = "libvirtd:///system?socket=" + file(HOST + "/libvirt-admin-sock");
        run("virt-admin", "-c", socket, "daemon-log-outputs", "1:file:" + file("calls"));
        run("virt-admin", "-c", socket, "daemon-log-filters", "1:rpc.netserverprogram 4:*");
    }

    /** Returns the procedure of each call so far. */
    private static List<Integer> calls() throws IOException {
        return CALL.matcher(Files.readString(Path.of(file("calls")), StandardCharsets.ISO_8859_1))
                .results()
                .map(call -> Integer.parseInt(call.group(1)))
                .toList();
    }

    private static List<Integer> callsSince(int count) throws IOException {
        List<Integer> calls = calls();
        return calls.subList(count, calls.size());
    }

    private static int listings() throws IOException {
        return Collections.frequency(calls(), LIST);
    }

    private static void awaitRounds(int rounds) throws Exception {
        int before = listings();
        await(() -> listings() >= before + rounds);
    }

    /** Waits until the rounds look up fewer domains than there are guests. */
    private static void awaitIdle() throws Exception {
        await(() -> {
            int before = calls().size();
            awaitRounds(3);
            return Collections.frequency(callsSince(before), LOOK_UP) < 3 * GUESTS;
        });
    }

    /** An idle guest's turn comes only once in twelve rounds. */
    private static void assertNoticed(String what, Callable<Boolean> isNoticed) throws Exception {
        awaitRounds(3); // The first of them may have missed the sign, and the third shows that the second has ended.
        assertTrue(isNoticed.call(), what);
    }

    private static Path shared(int number, String ending) {
        return pair.machines.definitions().resolve(VMS.get(number).vm() + ending);
    }

    private static boolean has(int number, String ending, String text) throws IOException {
        return Files.readString(shared(number, ending)).contains(text);
    }

    private static String virsh(String commands) throws Exception {
        return pair.machines.virsh(HOST, "-q", commands);
    }

    private static void askAsTheAgentDoes() throws Exception {
        hypervisor.look();
        for (VmRecord vm : VMS) {
            assertEquals("", hypervisor.inspect(vm).orElseThrow().obstacle());
        }
    }

    @Test
    void shouldNotAskAboutEachIdleGuestInEachRound() throws Exception {
        askAsTheAgentDoes();
        awaitIdle();
        int before = calls().size();
        int looks = 10;
        for (int look = 0; look < looks; look++) {
            askAsTheAgentDoes();
            awaitRounds(1);
        }

        List<Integer> calls = callsSince(before);
        int rounds = Math.max(looks, Collections.frequency(calls, LIST) - 2 * looks);
        for (int procedure : Set.copyOf(calls)) {
            // The poll of the one guest whose turn it is looks its domain up many times.
            int most = procedure == LOOK_UP ? 2 * GUESTS : GUESTS - 1;
            int made = Collections.frequency(calls, procedure);
            assertTrue(made <= most * rounds, made + " calls of procedure " + procedure + " in " + rounds + " rounds");
        }
    }

    @Test
    void shouldNotLookAtTheFilesOfEachIdleGuestInEachRound() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "needs strace");
        for (int round = 0; round < 8; round++) { // Until the directory is known to have settled.
            askAsTheAgentDoes();
            awaitRounds(1);
        }
        awaitIdle();
        int looks = 8;
        int before = listings();
        List<String> calls = callsOnTheShare(() -> {
            for (int look = 0; look < looks; look++) {
                askAsTheAgentDoes();
                awaitRounds(1);
            }
            return null;
        });

        int rounds = Math.max(looks, listings() - before - 2 * looks);
        long ofQuietest = VMS.stream()
                .mapToLong(vm -> calls.stream()
                        .filter(call -> call.contains(vm.vm().toString()))
                        .count())
                .min()
                .orElseThrow();
        assertTrue(ofQuietest > 0 && ofQuietest < rounds, ofQuietest + " calls for one guest in " + rounds + " rounds");
        assertTrue(calls.size() <= SHARE_CALLS_PER_ROUND * rounds, calls.size() + " calls in " + rounds + " rounds");
    }

    /** Returns this process's system calls on the definitions, the images and their stamps, as the benchmark counts them. */
    private static List<String> callsOnTheShare(Callable<Void> work) throws Exception {
        Path trace = Path.of(file("trace"));
        String pid = Long.toString(ProcessHandle.current().pid());
        Process strace = new ProcessBuilder(
                        "strace", "-f", "-y", "-s0", "-e", "trace=%file,%desc", "-o", trace.toString(), "-p", pid)
                .redirectErrorStream(true)
                .redirectOutput(Path.of(file("tracer")).toFile())
                .start();
        try {
            await(() -> !strace.isAlive()
                    || Files.readString(Path.of(file("tracer"))).contains("attached"));
            assumeTrue(strace.isAlive(), "strace may not attach to this process");
            work.call();
        } finally {
            strace.destroy();
            strace.waitFor();
        }
        Pattern onShare =
                Pattern.compile(Pattern.quote(pair.machines.definitions().toString()) + "|"
                        + Pattern.quote(directory.toString()) + "(/vm|/\\.liveset|[\">])");
        return Files.readAllLines(trace, StandardCharsets.ISO_8859_1).stream()
                .filter(onShare.asPredicate())
                .toList();
    }

    @Test
    void shouldMirrorWhatLibvirtHasNoEventFor() throws Exception {
        virsh("snapshot-create-as vm0 bare --no-metadata --disk-only --diskspec vda,file=" + file("top"));
        assertNoticed("a snapshot without metadata", () -> has(0, ".xml", file("top")));

        virsh("snapshot-create-as vm1 inner --description former; setmaxmem vm2 32M --config; autostart vm3");
        assertNoticed(
                "a snapshot, an edit and autostart",
                () -> has(1, ".home", "former")
                        && has(2, ".xml", ">32768<")
                        && !pair.machines.isAutostarted(HOST, "vm3"));

        Files.writeString(
                Path.of(file("point")), virsh("snapshot-dumpxml vm1 inner").replace("former", "latter"));
        virsh("checkpoint-create-as vm4 nightly; snapshot-create vm1 " + file("point") + " --redefine --current");
        assertNoticed(
                "a checkpoint, and an edit of a snapshot",
                () -> has(4, ".home", "nightly") && has(1, ".home", "latter"));
    }

    @Test
    void shouldPassOnAReplacedFileAtOnceAndAnEditInPlaceWithinFourRounds() throws Exception {
        Files.writeString(Path.of(file("edit")), titled(5, "replaced"));
        Files.move(Path.of(file("edit")), shared(5, ".xml"), StandardCopyOption.ATOMIC_MOVE);
        assertNoticed(
                "a replaced file", () -> virsh("desc vm5 --config --title").contains("replaced"));

        for (int number : List.of(6, 11)) {
            awaitRounds(6); // Until the directory is known to have settled.
            Files.writeString(shared(number, ".xml"), titled(number, "overwritten"));
            awaitRounds(3);
            assertNoticed(
                    "an edit in place",
                    () -> virsh("desc vm" + number + " --config --title").contains("overwritten"));
        }
    }

    private static String titled(int number, String title) throws IOException {
        return Files.readString(shared(number, ".xml")).replace("</uuid>", "</uuid><title>" + title + "</title>");
    }

    @Test
    void shouldShowAChangedStateInTheNextListing() throws Exception {
        VmId vm = VMS.get(7).vm();
        hypervisor.look();
        virsh("suspend vm7");
        assertTrue(hypervisor.look().stream().anyMatch(seen -> seen.vm().equals(vm) && seen.state() == VmState.PAUSED));
        virsh("resume vm7");
        assertFalse(hypervisor.look().stream().anyMatch(seen -> seen.state() != VmState.RUNNING));
    }

    @Test
    void shouldRenewThePermitOfAnIdleHome() throws Exception {
        Path permit =
                pair.root(HOST).resolve("run/libvirt/liveset/" + VMS.get(8).vm() + ".home");
        Files.setLastModifiedTime(permit, FileTime.fromMillis(0));
        awaitRounds(7);
        assertTrue(Files.getLastModifiedTime(permit).toMillis() > 0);
    }

    @Test
    void shouldTellTheHookTheDisksOfAVmThatIsAddedAgainWithoutWaitingForItsTurn() throws Exception {
        VmRecord vm = VMS.get(10);
        Path disks = pair.root("h2").resolve("var/lib/libvirt/liveset-disks/" + vm.vm());
        pair.host("h2").inspect(vm);
        pair.pool.remove(vm.vm());
        await(() -> Files.notExists(disks));
        pair.pool.add(vm.vm());
        await(() -> Files.readString(disks.getParent().resolveSibling("liveset-vms"))
                .contains(vm.vm().toString()));

        pair.host("h2").inspect(vm);
        assertTrue(Files.readString(disks).contains(file(vm.name())));
    }

    @Test
    @Tag("release")
    void shouldPollEveryGuestWhileEventsAreLostAndRestAgainAfterwards() throws Exception {
        ProcessHandle libvirtd = pair.libvirtd(HOST);
        libvirtd.destroyForcibly();
        await(() -> !libvirtd.isAlive());
        await(() -> pair.machines.runs(HOST, "vm9"));
        logCalls();
        awaitRounds(8);
        int before = calls().size();
        awaitRounds(3);
        assertTrue(Collections.frequency(callsSince(before), LOOK_UP) >= 4 * GUESTS);

        await(() -> hypervisor.look() != null); // It opens the connection for events again.
        awaitIdle();
        virsh("snapshot-create-as vm9 after");
        assertNoticed("a snapshot", () -> has(9, ".home", "after"));
    }
}
