package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.contract.HypervisorContract;
import dev.liveset.io.libvirt.binding.Domains;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against libvirt's mock driver. */
class LibvirtHypervisorTest extends HypervisorContract {
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);

    private static final int LIST_AUTOSTART = 1 << 10;

    @TempDir
    Path definitions;

    private TestDriver driver;
    private LibvirtHypervisor hypervisor;

    @BeforeAll
    static void needLibvirt() {
        LibvirtLibrary.assume();
    }

    @BeforeEach
    void connect() {
        driver = new TestDriver(definitions);
        hypervisor = LibvirtHypervisor.builder(definitions)
                .uri(TestDriver.URI)
                .warnings(warning -> {})
                .build();
    }

    @AfterEach
    void disconnect() {
        hypervisor.close();
        driver.close();
    }

    @Override
    protected Hypervisor hypervisor() {
        return hypervisor;
    }

    @Override
    protected Hypervisor successor() {
        hypervisor.close();
        hypervisor = LibvirtHypervisor.builder(definitions)
                .uri(TestDriver.URI)
                .warnings(warning -> {})
                .build();
        return hypervisor;
    }

    @Override
    protected List<VmRecord> vms() throws IOException {
        return List.of(driver.vm(1), driver.vm(2), driver.vm(3));
    }

    @Override
    protected VmRecord brokenVm() throws IOException {
        VmRecord vm = driver.vm(4);
        driver.define(vm.vm(), "<domain type='test'><name>vm4</name><uuid>" + vm.vm() + "</uuid></domain>");
        return vm;
    }

    @Override
    protected Map<VmState, Ending> endings() {
        return Map.of(
                VmState.HALTED, vm -> driver.behindItsBack(vm, Libvirt::virDomainShutdown),
                VmState.STOPPED, vm -> driver.behindItsBack(vm, Libvirt::virDomainDestroy));
    }

    private VmSight sight(VmId vm) throws Exception {
        return hypervisor.look().stream()
                .filter(sight -> sight.vm().equals(vm))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Timeout(60)
    void shouldStartAVmWhileItsStartCheckIsSlow() throws Exception {
        VmRecord vm = driver.vm(1);
        Path record = definitions.resolve(vm.vm() + ".run");
        assertEquals(0, new ProcessBuilder("mkfifo", record.toString()).start().waitFor());
        FutureTask<Optional<VmDefinition>> check = new FutureTask<>(() -> hypervisor.inspect(vm));
        new Thread(check).start();

        OutputStream pipe = Files.newOutputStream(record); // Opens when the check reads it.
        try (pipe) {
            Files.delete(record);
            hypervisor.start(vm, PERMIT);
            assertTrue(hypervisor.running().contains(vm.vm()));
            assertFalse(check.isDone());
        }

        assertEquals("", check.get().orElseThrow().obstacle());
        hypervisor.stop(vm.vm(), PERMIT);
    }

    @Test
    void shouldSayWhatLibvirtSaysWhenAStartFails() throws Exception {
        VmRecord broken = brokenVm();
        String why = assertThrows(VmNotStartedException.class, () -> hypervisor.start(broken, PERMIT))
                .getMessage();
        assertTrue(why.startsWith("libvirt did not start the VM: ") && why.contains("os <type>"), why);
    }

    @Test
    void shouldNotClaimThatAStartFailedWhenLibvirtdCannotBeAsked() throws Exception {
        VmRecord vm = driver.vm(1);
        hypervisor.start(vm, PERMIT);
        hypervisor.close();
        IOException unknown = assertThrows(IOException.class, () -> hypervisor.start(vm, PERMIT));
        assertFalse(unknown instanceof VmNotStartedException, "the VM runs");
        driver.behindItsBack(vm.vm(), Libvirt::virDomainDestroy);
    }

    /** The record is a pipe, so a check that opens it waits. */
    @Test
    @Tag("release")
    @Timeout(120)
    void shouldReportNoObstacleForASlowStartCheck() throws Exception {
        VmRecord vm = driver.vm(1);
        Path record = definitions.resolve(vm.vm() + ".run");
        assertEquals(0, new ProcessBuilder("mkfifo", record.toString()).start().waitFor());
        assertEquals(Optional.empty(), hypervisor.inspect(vm));

        Files.write(Files.move(record, definitions.resolve("pipe")), new byte[0]);
        assertEquals("", hypervisor.inspect(vm).orElseThrow().obstacle());
    }

    @Test
    void shouldProveThatAVmWithoutADefinitionDidNotStart() throws Exception {
        VmRecord vm = driver.vm(1);
        Files.delete(definitions.resolve(vm.vm() + ".xml"));
        assertThrows(VmNotStartedException.class, () -> hypervisor.start(vm, PERMIT));
    }

    @Test
    void shouldNeverStopADomainThatIsNotThePools() throws Exception {
        driver.vm(1);
        assertThrows(IOException.class, () -> hypervisor.stop(TestDriver.FOREIGN, PERMIT));
        for (VmStop.Reason reason : VmStop.Reason.values()) {
            assertThrows(IOException.class, () -> hypervisor.stop(stop(TestDriver.FOREIGN, reason)));
        }
        assertEquals(VmState.RUNNING, sight(TestDriver.FOREIGN).state());
    }

    @Test
    void shouldStopAVmThatThePoolStartedAlsoWhenItsDefinitionIsGone() throws Exception {
        VmRecord vm = driver.vm(1);
        hypervisor.start(vm, PERMIT);
        hypervisor.close();
        Files.delete(definitions.resolve(vm.vm() + ".xml"));
        hypervisor = LibvirtHypervisor.builder(definitions).uri(TestDriver.URI).build();
        hypervisor.stop(stop(vm.vm(), VmStop.Reason.SECOND_COPY));
        assertFalse(hypervisor.running().contains(vm.vm()));
    }

    private static VmStop stop(VmId vm, VmStop.Reason reason) {
        return new VmStop(vm, PERMIT, reason, null, Duration.ofSeconds(1));
    }

    @Test
    void shouldTellAPausedVmFromARunningOne() throws Exception {
        VmRecord vm = driver.vm(1);
        hypervisor.start(vm, PERMIT);
        driver.behindItsBack(vm.vm(), TestDriver::suspend);
        assertEquals(new VmSight(vm.vm(), VmState.PAUSED, "paused (user)", 64, VmSight.DiskError.NONE), sight(vm.vm()));
        hypervisor.start(vm, PERMIT);
        assertEquals(VmState.PAUSED, sight(vm.vm()).state(), "somebody wants it so");
        hypervisor.stop(vm.vm(), PERMIT);
    }

    @Test
    void shouldListTheVmOfSomebodyElseAndLeaveItsAutostartAlone() throws Exception {
        VmRecord ours = driver.vm(1);
        assertEquals(VmState.RUNNING, sight(TestDriver.FOREIGN).state());
        driver.behindItsBack(TestDriver.FOREIGN, domain -> Libvirt.virDomainSetAutostart(domain, 1));
        hypervisor.look();
        hypervisor.start(ours, PERMIT);
        hypervisor.stop(ours.vm(), PERMIT);
        assertEquals(1, autostarts());
        assertEquals(VmState.RUNNING, sight(TestDriver.FOREIGN).state());
    }

    @Test
    void shouldSwitchOffTheAutostartOfAVmOfThePool() throws Exception {
        driver.define(TestDriver.FOREIGN, TestDriver.xml(TestDriver.FOREIGN, "test"));
        driver.behindItsBack(TestDriver.FOREIGN, domain -> Libvirt.virDomainSetAutostart(domain, 1));
        while (autostarts() > 0) { // Within the limit of this class.
            hypervisor.look();
        }
        assertEquals(0, autostarts());
    }

    private int autostarts() throws LibvirtException {
        AtomicInteger found = new AtomicInteger();
        Domains.forEach(driver.connection(), LIST_AUTOSTART, domain -> found.incrementAndGet());
        return found.get();
    }
}
