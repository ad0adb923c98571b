package org.example.qemu;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.liveset.HostConfig;
import dev.liveset.VmId;
import dev.liveset.contract.HypervisorContract;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract, and migrations that break at each step. */
@Tag("slow")
class QemuContractTest extends HypervisorContract {
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);
    private static Site site;

    private QemuHypervisor here;
    private QemuHypervisor there;
    private List<VmRecord> vms;
    private VmRecord vm;

    @BeforeAll
    static void makeSite(@TempDir Path shared) throws Exception {
        site = new Site(shared);
    }

    @BeforeEach
    void open() throws Exception {
        here = site.hypervisor(1);
        there = site.hypervisor(2);
        vms = List.of(site.define(1, true), site.define(2, true), site.define(3, true));
        vm = vms.get(0);
    }

    @AfterEach
    void close() throws Exception {
        for (QemuHypervisor host : List.of(here, there)) {
            for (VmRecord each : vms) {
                host.stop(each.vm(), PERMIT);
            }
            host.close();
        }
    }

    @Override
    protected QemuHypervisor hypervisor() {
        return here;
    }

    @Override
    protected QemuHypervisor successor() throws Exception {
        here.close();
        here = site.hypervisor(1);
        return here;
    }

    @Override
    protected List<VmRecord> vms() {
        return vms;
    }

    @Override
    protected VmRecord brokenVm() throws IOException {
        VmRecord broken = site.define(4, true);
        Files.delete(site.disk(broken.vm()));
        return broken;
    }

    @Override
    protected Map<VmState, Ending> endings() {
        Ending halt = id -> {
            site.awaitTick(id);
            outside(id).call("system_powerdown", Map.of());
        };
        return Map.of(VmState.HALTED, halt, VmState.FAILED, id -> outside(id).kill());
    }

    private static Guest outside(VmId id) {
        return new Guest(id, site.shared.resolve("h1"));
    }

    @Override
    protected Neighbour neighbour() throws IOException {
        return new Neighbour(site.host(2), there);
    }

    @Override
    protected HostConfig unreachable() throws IOException {
        return site.host(9);
    }

    private VmMove moveTo(int host) throws IOException {
        return new VmMove(vm, PERMIT, site.host(host), Duration.ofSeconds(60));
    }

    private static List<VmState> states(QemuHypervisor host) {
        return host.look().stream().map(VmSight::state).toList();
    }

    @Test
    void shouldShutAGuestDownCleanlyButLeaveAPausedOneAlone() throws Exception {
        VmStop order = new VmStop(vm.vm(), PERMIT, VmStop.Reason.SHUTDOWN, null, Duration.ofSeconds(80));
        here.start(vm, PERMIT);
        outside(vm.vm()).call("stop", Map.of());
        assertFalse(here.shutDown(order, Duration.ofSeconds(60)));
        assertEquals(List.of(VmState.PAUSED), states(here));
        outside(vm.vm()).call("cont", Map.of());
        assertTrue(here.shutDown(order, Duration.ofSeconds(60)));
        assertEquals(List.of(VmState.HALTED), states(here));
    }

    @Test
    void shouldMigrateAGuestAsItWasStartedAlthoughItsSettingsHaveChanged() throws Exception {
        here.start(vm, PERMIT);
        site.awaitTick(vm.vm());
        vm = VmRecord.agile(vm.vm(), vm.name(), 32, vm.protection());

        here.move(moveTo(2));

        assertEquals(List.of(VmState.RUNNING), states(there));
        assertEquals(1, site.awaitTick(vm.vm()).boots());
    }

    @Test
    void shouldSayThatAVmLacksItsDiskLabel() {
        VmRecord bare = VmRecord.agile(vm.vm(), vm.name(), 16, vm.protection());

        String why = assertThrows(VmNotStartedException.class, () -> here.start(bare, PERMIT))
                .getMessage();

        assertTrue(why.contains("label 'disk'"), why);
    }

    @Test
    void shouldKeepTheGuestIfTheDestinationHasItAlready() throws Exception {
        vm = site.define(1, false);
        here.start(vm, PERMIT);
        there.start(vm, PERMIT);
        assertTrue(assertThrows(IOException.class, () -> here.move(moveTo(2)))
                .getMessage()
                .contains("here already"));
        assertEquals(List.of(VmState.RUNNING), states(here));
        assertEquals(List.of(VmState.RUNNING), states(there));
    }

    @Test
    void shouldGiveAGuestNoneOfTheHostsPrivileges() throws Exception {
        Path score = Path.of("/proc/self/oom_score_adj");
        String former = Files.readString(score);
        // On Linux, each thread has its own nice value, which its children inherit.
        FutureTask<Integer> start = new FutureTask<>(() -> {
            String thread = Files.readSymbolicLink(Path.of("/proc/thread-self"))
                    .getFileName()
                    .toString();
            new ProcessBuilder("renice", "-n", "-5", "-p", thread).start().waitFor();
            here.start(vm, PERMIT);
            return niceOf("thread-self");
        });
        try {
            Files.writeString(score, "500"); // Lowering it would need a privilege.
            new Thread(start).start();
            int ofStarter = start.get();
            String qemu = Files.readString(outside(vm.vm()).file("pid")).strip();
            assertEquals(
                    "0",
                    Files.readString(Path.of("/proc", qemu, "oom_score_adj")).strip());
            assertEquals(Math.max(0, ofStarter), niceOf(qemu));
        } finally {
            Files.writeString(score, former);
        }
    }

    private static int niceOf(String process) throws IOException {
        String status = Files.readString(Path.of("/proc", process, "stat"));
        return Integer.parseInt(status.substring(status.lastIndexOf(')')).split(" ", -1)[17]);
    }

    /** The destination dies in the middle of the memory, or when it has all of it. */
    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    void shouldResumeTheGuestIfTheDestinationDies(int chunks) throws Exception {
        here.start(vm, PERMIT);
        site.awaitTick(vm.vm());
        InetSocketAddress address = Site.address(3, site.port());
        try (ServerSocket dying = QemuHost.tls(site.shared)
                .getServerSocketFactory()
                .createServerSocket(site.port(), 0, address.getAddress())) {
            FutureTask<Exception> move =
                    new FutureTask<>(() -> assertThrows(Exception.class, () -> here.move(moveTo(3))));
            new Thread(move).start();
            try (Socket source = dying.accept()) {
                DataInputStream in = new DataInputStream(source.getInputStream());
                assertEquals(vm.vm().toString(), in.readUTF());
                assertTrue(in.readUTF().contains("-smp\n2"));
                new DataOutputStream(source.getOutputStream()).writeUTF("");
                for (int n = 0, length = 0; n < chunks && length >= 0; n++) {
                    length = in.readInt();
                    in.skipNBytes(Math.max(0, length));
                }
            }
            move.get();
        }
        assertMigratesAtFullSpeed(outside(vm.vm()));
        Site.await(
                "the guest resumes",
                () -> here.running().contains(vm.vm())
                        && outside(vm.vm()).status().equals("running"));
        assertEquals(1, site.awaitTick(vm.vm()).boots());
    }

    private static void assertMigratesAtFullSpeed(Guest guest) throws Exception {
        Number limit = (Number) guest.call("query-migrate-parameters", Map.of()).get("max-bandwidth");
        assertTrue(limit.longValue() > 100_000_000_000L, limit::toString);
        assertTrue(capabilitiesOf(guest).contains(Map.of("capability", "auto-converge", "state", true)));
    }

    /** This answer is a list, which {@link Guest#call} does not return. */
    private static List<?> capabilitiesOf(Guest guest) throws IOException {
        try (SocketChannel monitor = SocketChannel.open(UnixDomainSocketAddress.of(guest.file("qmp")))) {
            monitor.write(UTF_8.encode("{'execute':'qmp_capabilities'}{'execute':'query-migrate-capabilities'}"));
            BufferedReader lines = new BufferedReader(Channels.newReader(monitor, UTF_8));
            while (true) {
                if (JSON.std.mapFrom(lines.readLine()).get("return") instanceof List<?> list) {
                    return list;
                }
            }
        }
    }

    @Test
    void shouldEndAReceiverWhoseSourceNeverCame() throws Exception {
        try (Socket source = QemuHost.tls(site.shared).getSocketFactory().createSocket()) {
            source.connect(Site.address(2, site.port()));
            DataOutputStream out = new DataOutputStream(source.getOutputStream());
            out.writeUTF(vm.vm().toString());
            out.writeUTF(String.join("\n", Definition.arguments(vm, site.shared)));
            assertEquals("", new DataInputStream(source.getInputStream()).readUTF());
            assertEquals(List.of(VmState.ARRIVING), states(there));
        }
        Site.await("the receiver ends", () -> states(there).equals(List.of(VmState.GONE)));
    }

    @Test
    void shouldEndTheReceiverOfAnEarlierProcess() throws Exception {
        Guest left = outside(vm.vm());
        Files.writeString(left.file("arriving"), "");
        left.launch(VmState.ARRIVING, Definition.arguments(vm, site.shared), "-S", "-incoming", "defer");
        assertEquals(Set.of(), successor().running());
        assertFalse(left.isAlive());
    }

    @Test
    void shouldStartNoReceiverForAStranger() throws Exception {
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(KeyStore.getInstance(site.shared.resolve("migration.p12").toFile(), "migration".toCharArray()));
        SSLContext keyless = SSLContext.getInstance("TLSv1.3");
        keyless.init(null, trusted.getTrustManagers(), null);
        try (Socket stranger = keyless.getSocketFactory().createSocket()) {
            stranger.connect(Site.address(2, site.port()));
            assertThrows(IOException.class, () -> {
                new DataOutputStream(stranger.getOutputStream())
                        .writeUTF(vm.vm().toString());
                new DataInputStream(stranger.getInputStream()).readUTF();
            });
        }
        assertEquals(List.of(), states(there));
    }
}
