package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.answers.Refusal;
import dev.liveset.io.Finding;
import dev.liveset.io.libvirt.binding.Libvirt;
import dev.liveset.io.libvirt.binding.TestDriver;
import dev.liveset.recovery.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibvirtDomainsTest {
    private static final VmId VM = new VmId(0x11111111_2222_4333L, 0x8444_000000000077L);

    @TempDir
    Path directory;

    @BeforeEach
    void requireLibvirt() {
        try {
            Libvirt.require();
        } catch (LivesetException e) {
            abort(e.getMessage());
        }
    }

    private static String xml(String devices) {
        return TestDriver.xml(VM, "db").replace("</domain>", "<devices>" + devices + "</devices></domain>");
    }

    private static void define(TestDriver driver, String xml) {
        Libvirt.virDomainFree(Libvirt.virDomainDefineXML(driver.connection(), xml));
    }

    /** A pool that answers every command alike. */
    private record FixedPool(boolean hasVm, CommandResult answer) implements DomainAdoption.Pool {
        @Override
        public boolean has(VmId vm) {
            return hasVm;
        }

        @Override
        public CommandResult add(LibvirtDomains.Domain domain) {
            return answer;
        }

        @Override
        public CommandResult protect(VmId vm) {
            return answer;
        }

        @Override
        public CommandResult startHere(VmId vm) {
            return answer;
        }

        @Override
        public CommandResult release(VmId vm) {
            return answer;
        }

        @Override
        public CommandResult remove(VmId vm) {
            return answer;
        }
    }

    @Test
    void shouldKeepTheSharedFilesOnlyIfThePoolMayStillAddTheVm() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            DomainAdoption refused = new DomainAdoption(setup, new FixedPool(false, CommandResult.refused("")));
            refused.protect(refused.find("db"));
            assertEquals(Map.of(), setup.shared());
            DomainAdoption late = new DomainAdoption(
                    setup, new FixedPool(false, new CommandResult(CommandResult.Status.UNKNOWN, "")));
            late.protect(late.find("db"));
            assertEquals(Map.of("db", VM), setup.shared());
            assertEquals(Optional.empty(), late.unprotect(VM, false));
            assertEquals(Map.of(), setup.shared());
        }
    }

    @Test
    void shouldPassOnWhyThePoolDoesNotLetAVmGo() throws Exception {
        IOException reset = new IOException("Connection reset");
        CommandResult lost = CommandResult.of(LivesetException.outcomeUnknown(Reason.UNREACHABLE, "Lost.", reset));
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            for (CommandResult answer : List.of(CommandResult.refused(Refusal.POOL_BUSY.of()), lost)) {
                DomainAdoption adoption = new DomainAdoption(setup, new FixedPool(true, answer));

                LivesetException failure = assertThrows(LivesetException.class, () -> adoption.unprotect(VM, false));

                assertEquals(answer, CommandResult.of(failure));
                assertEquals(answer.reason(), failure.reason());
                assertEquals(answer.cause(), Optional.ofNullable(failure.getCause()));
            }
        }
    }

    @Test
    void shouldProtectADomainOnlyIfEachOfItsObjectionsIsAccepted() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            List<StartProblem> problems = List.of(
                    new StartProblem(StartProblem.Effect.ONLY_HERE, "it is local", "Move it.", Objection.LOCAL_DISK),
                    new StartProblem(StartProblem.Effect.NOT_HERE, "it lacks a network", "Add it."),
                    new StartProblem(StartProblem.Effect.RISK, "it cannot migrate", ""));
            LibvirtDomains.Domain domain = new LibvirtDomains.Domain(VM, "db", 64, false, List.of(), false, problems);
            CommandResult late = new CommandResult(CommandResult.Status.UNKNOWN, "");
            DomainAdoption adoption = new DomainAdoption(setup, new FixedPool(false, late));

            assertEquals(CommandResult.Status.REFUSED, adoption.protect(domain).status());
            assertEquals(
                    CommandResult.refused("db cannot be protected, because a restart could fail:\n"
                            + "  local-disk: it is local. Move it."),
                    adoption.protect(domain, Set.of(Objection.START_CHECK)));
            assertEquals(Map.of(), setup.shared());

            assertEquals(late, adoption.protect(domain, Set.of(Objection.START_CHECK, Objection.LOCAL_DISK)));
            assertEquals(Map.of("db", VM), setup.shared());
        }
    }

    @Test
    void shouldObjectToALocalNetworkOnlyUntilTheVmIsProtected() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            List<StartProblem> problems = List.of(new StartProblem(
                    StartProblem.Effect.ONLY_HERE, "it uses NAT", "Bridge it.", Objection.LOCAL_NETWORK));
            LibvirtDomains.Domain domain = new LibvirtDomains.Domain(VM, "db", 64, false, List.of(), false, problems);
            DomainAdoption first = new DomainAdoption(setup, new FixedPool(false, CommandResult.OK));
            assertEquals(Set.of(Objection.LOCAL_NETWORK), first.objectionKinds(domain, Set.of()));

            setup.share(setup.local("db").orElseThrow());

            assertEquals(
                    CommandResult.OK, new DomainAdoption(setup, new FixedPool(true, CommandResult.OK)).protect(domain));
        }
    }

    @Test
    void shouldAcceptALocalDiskDespiteOtherObjectionsOnlyIfTheDefinitionIsAlreadyShared() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            setup.share(setup.local("db").orElseThrow());
            List<StartProblem> problems =
                    List.of(new StartProblem(StartProblem.Effect.NOT_HERE, "it lacks a network", "Add it."));
            LibvirtDomains.Domain domain = new LibvirtDomains.Domain(VM, "db", 64, false, List.of(), false, problems);
            DomainAdoption adoption = new DomainAdoption(setup, new FixedPool(true, CommandResult.OK));
            Set<Objection> localDisk = Set.of(Objection.LOCAL_DISK);

            assertEquals(CommandResult.Status.REFUSED, adoption.protect(domain).status());
            assertEquals(CommandResult.OK, adoption.protect(domain, localDisk));

            setup.unshare(VM);
            assertEquals(
                    CommandResult.Status.REFUSED,
                    adoption.protect(domain, localDisk).status());
            assertEquals(Map.of(), setup.shared());
        }
    }

    @Test
    void shouldShareAVmAgainThatAnOlderExportHasBroughtBack() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            setup.share(setup.local("db").orElseThrow());
            setup.unshare(VM);
            DomainAdoption restored =
                    new DomainAdoption(setup, new FixedPool(true, new CommandResult(CommandResult.Status.DONE, "")));

            restored.protect(restored.find("db"));
            assertEquals(Map.of("db", VM), setup.shared());

            define(driver, xml("<graphics type='vnc' passwd='outdated'/>"));
            restored.protect(restored.find("db"));
            assertFalse(Files.readString(directory.resolve(VM + ".xml")).contains("outdated"));
        }
    }

    @Test
    void shouldShareAStoppedDomainInPlaceOfAStaleFileAndGiveItBack() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml("<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>"));
            assertTrue(assertThrows(IOException.class, () -> setup.local("db"))
                    .getMessage()
                    .contains("persistent_state"));
            define(driver, xml("<graphics type='vnc' passwd='secret'/>"));

            LibvirtDomains.Domain domain = setup.local("db").orElseThrow();
            driver.define(VM, xml(""));
            setup.share(domain);

            Path file = directory.resolve(VM + ".xml");
            assertFalse(domain.runsHere());

            assertEquals(64, setup.shared(VM).memoryMib());
            assertEquals(Map.of("db", VM), setup.shared());
            assertTrue(Files.readString(file).contains("passwd='secret'"));
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            setup.unshare(VM);
            assertEquals(Map.of(), setup.shared());
            assertEquals(Optional.of(domain), setup.local("db"));
        }
    }

    @Test
    void shouldNotBringBackADomainThatMovedAfterItLeftThePool() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            define(driver, xml(""));
            setup.share(setup.local("db").orElseThrow());
            long domain = Libvirt.virDomainLookupByName(driver.connection(), "db");
            assertEquals(0, Libvirt.virDomainUndefineFlags(domain, 0));
            Libvirt.virDomainFree(domain);

            assertThrows(IOException.class, () -> setup.forget(VM));
            assertEquals(Optional.empty(), setup.local("db"));

            define(driver, xml("<graphics type='vnc' passwd='newer'/>"));
            setup.forget(VM);
            assertEquals(Map.of(), setup.shared());
            assertTrue(setup.view(VM).text().contains("newer"));
        }
    }

    @Test
    void shouldWarnOfADeviceThatEachKernelNumbersByItself() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            driver.define(VM, xml("""
                    <disk type='block'><source dev='/dev/sdzz1'/><target dev='vda'/></disk>
                    <disk type='block'><source dev='/dev/sdata/db'/><target dev='vdb'/></disk>
                    """));

            assertEquals(
                    List.of("/dev/sdzz1 may be a different disk on another host or after a boot"),
                    setup.shared(VM).problems().stream()
                            .map(StartProblem::what)
                            .filter(what -> what.contains("different disk"))
                            .toList());
        }
    }

    @Test
    void shouldNotCountATpmThatCannotMigrateAgainstAFailover() throws Exception {
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            driver.define(VM, xml("<tpm model='tpm-tis'><backend type='emulator' persistent_state='yes'/></tpm>"));
            LibvirtDomains.Checked checked = setup.checkShared(VM);
            List<Finding> findings = new ArrayList<>();

            assertEquals(Optional.of(checked.domain()), LibvirtChecks.vm(setup, VM, false, findings));

            assertEquals(1, checked.ofMigration().size());
            assertTrue(checked.domain().problems().containsAll(checked.ofMigration()));
            assertEquals(checked.domain().problems().size() - 1, findings.size());
            assertFalse(findings.toString().contains("cannot migrate"), findings::toString);
        }
    }

    @Test
    void shouldNameWhatThisHostLacks() throws Exception {
        Path disk = Files.createFile(directory.resolve("disk"));
        try (TestDriver driver = new TestDriver(directory);
                LibvirtDomains setup = new LibvirtDomains(directory, TestDriver.URI, Duration.ofMinutes(1))) {
            driver.define(VM, xml("""
                    <disk device='disk'><driver cache='none'/><source file='%1$s'/><target dev='vda'/></disk>
                    <disk device='disk'><source file='%1$s.2'/><target dev='vdb'/></disk>
                    <disk device='disk'><source pool='default-pool' volume='gone'/><target dev='vdc'/></disk>
                    <disk device='cdrom'><source file='%1$s.iso'/></disk>
                    <disk device='cdrom'><source file='%1$s.old' startupPolicy='optional'/></disk>
                    <interface type='bridge'><source bridge='lo'/></interface>
                    <interface type='bridge'><source bridge='no-such-br'/></interface>
                    <interface type='network'><source network='lab'/></interface>
                    """.formatted(disk)));
            List<String> problems =
                    setup.shared(VM).problems().stream().map(StartProblem::what).toList();

            assertEquals(
                    List.of(
                            "the disk " + disk + ".2 does not exist",
                            "libvirt has no volume default-pool/gone",
                            "the ISO file " + disk + ".iso does not exist",
                            "the network device no-such-br does not exist",
                            "the libvirt network lab does not exist"),
                    problems);
        }
    }
}
