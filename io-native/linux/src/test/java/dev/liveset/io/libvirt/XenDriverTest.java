package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DomainState;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.LibvirtException;
import dev.liveset.io.libvirt.binding.LibvirtException.Outcome;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.recovery.VmState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where libvirt's Xen driver differs from its QEMU driver. */
class XenDriverTest {
    private static final DomainState RUNNING = new DomainState(1, 1);
    private static final DomainState SHUT_OFF = new DomainState(5, 1);
    private static final int OPERATION_INVALID = 55;
    private static final LibvirtRoute ROUTE = LibvirtRoute.to("xen+ssh://h2/system");

    private static boolean refuse(int code) throws LibvirtException {
        throw new LibvirtException("refused", code, Outcome.REFUSED);
    }

    @Test
    void shouldNotTakeTheControlDomainForAVm(@TempDir Path directory) throws Exception {
        LibvirtLibrary.assume();
        VmId guest = new VmId(1, 2);
        Path host = Files.writeString(
                directory.resolve("host"),
                "<node>" + TestDriver.xml(new VmId(0, 0), "Domain-0") + TestDriver.xml(guest, "guest") + "</node>");
        try (LibvirtHypervisor hypervisor = LibvirtHypervisor.builder(directory)
                        .uri("test://" + host)
                        .build();
                LibvirtDomains setup = new LibvirtDomains(directory, "test://" + host, Duration.ofMinutes(1))) {
            assertEquals(Set.of(guest), hypervisor.running());
            assertTrue(setup.runs(guest));
            assertFalse(setup.runs(new VmId(3, 4)));
            assertTrue(assertThrows(IOException.class, () -> setup.local("Domain-0"))
                    .getMessage()
                    .contains("control domain"));
        }
    }

    private static DomainState stateOnXen(boolean hasJob, DomainState... reported) throws LibvirtException {
        Iterator<DomainState> states = Arrays.asList(reported).iterator();
        return DomainState.onXen(states::next, () -> hasJob);
    }

    @Test
    void shouldKeepAGuestRunningWhileItsDomainIsRebuilt() throws LibvirtException {
        DomainState rebooting = stateOnXen(true, SHUT_OFF);
        assertTrue(rebooting.isActive());
        assertFalse(rebooting.isOver());
        assertEquals(VmState.RUNNING, rebooting.vmState(VmState.RUNNING));
    }

    @Test
    void shouldSeeARebootThatEndsBetweenTwoQueries() throws LibvirtException {
        assertEquals(RUNNING, stateOnXen(false, SHUT_OFF, RUNNING));
    }

    @Test
    void shouldSeeThatAGuestHasPoweredOff() throws LibvirtException {
        assertFalse(stateOnXen(false, SHUT_OFF, SHUT_OFF).isActive());
        assertNull(stateOnXen(false, SHUT_OFF, null));
    }

    @Test
    void shouldUseAutoConvergeOnlyIfTheDriverAcceptsIt() throws LibvirtException {
        List<Integer> tried = new ArrayList<>();
        assertTrue(DomainMove.withSupportedFlags(new LibvirtRoute("xen+ssh://h2/system", "tcp://h2"), tried::add));
        assertEquals(List.of(0x2013), tried);

        tried.clear();
        assertTrue(DomainMove.withSupportedFlags(
                ROUTE, flags -> (flags & 0x2000) == 0 ? tried.add(flags) : refuse(Libvirt.INVALID_ARGUMENT)));
        assertEquals(List.of(0x17), tried, "it still tunnels, and undefines the source");
    }

    @Test
    void shouldNotRepeatAMigrationThatFailedForAnotherReason() {
        List<Integer> tried = new ArrayList<>();
        assertThrows(
                LibvirtException.class,
                () -> DomainMove.withSupportedFlags(ROUTE, flags -> tried.add(flags) && refuse(OPERATION_INVALID)));
        assertEquals(1, tried.size());
    }

    @Test
    void shouldWaitForAMigrationThatCannotBeAborted() throws LibvirtException {
        assertTrue(DomainMove.abortOrWatch(() -> refuse(Libvirt.NO_SUPPORT), () -> true));
        assertFalse(DomainMove.abortOrWatch(() -> refuse(Libvirt.NO_SUPPORT), () -> false));
        assertThrows(
                LibvirtException.class, () -> DomainMove.abortOrWatch(() -> refuse(OPERATION_INVALID), () -> true));
    }
}
