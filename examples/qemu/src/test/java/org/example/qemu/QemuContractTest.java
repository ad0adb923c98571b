package org.example.qemu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import dev.liveset.contract.HypervisorContract;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
        return new Guest(id, site.shared, site.shared.resolve("h1"));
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
                new DataOutputStream(source.getOutputStream()).writeUTF("");
                for (int n = 0, length = 0; n < chunks && length >= 0; n++) {
                    length = in.readInt();
                    in.skipNBytes(Math.max(0, length));
                }
            }
            move.get();
        }
        Site.await(
                "the guest resumes",
                () -> here.running().contains(vm.vm())
                        && outside(vm.vm()).status().equals("running"));
        assertEquals(1, site.awaitTick(vm.vm()).boots());
    }

    @Test
    void shouldEndAReceiverWhoseSourceNeverCame() throws Exception {
        try (Socket source = QemuHost.tls(site.shared).getSocketFactory().createSocket()) {
            source.connect(Site.address(2, site.port()));
            new DataOutputStream(source.getOutputStream()).writeUTF(vm.vm().toString());
            assertEquals("", new DataInputStream(source.getInputStream()).readUTF());
            assertEquals(List.of(VmState.ARRIVING), states(there));
        }
        Site.await("the receiver ends", () -> states(there).equals(List.of(VmState.GONE)));
    }

    @Test
    void shouldEndTheReceiverOfAnEarlierProcess() throws Exception {
        Guest left = outside(vm.vm());
        Files.writeString(left.file("arriving"), "");
        left.launch(VmState.ARRIVING, "-S", "-incoming", "defer");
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
