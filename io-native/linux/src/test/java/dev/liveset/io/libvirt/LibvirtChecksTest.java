package dev.liveset.io.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.Finding;
import dev.liveset.io.libvirt.binding.LibvirtLibrary;
import dev.liveset.io.libvirt.binding.TestDriver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibvirtChecksTest {
    private final List<String> opened = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeEach
    void requireLibvirt() {
        LibvirtLibrary.assume();
    }

    private LibvirtDomains domainsAt(String uri) {
        return new LibvirtDomains(directory, uri, Duration.ofSeconds(30));
    }

    private Finding checkMigrationTo(String uri) throws Exception {
        try (LibvirtDomains here = domainsAt(TestDriver.URI)) {
            return LibvirtChecks.migration(here, "beta", uri, there -> {
                opened.add(there);
                return domainsAt(there);
            });
        }
    }

    @Test
    void shouldLogInToTheOtherHostOnlyOnce() throws Exception {
        assertEquals(Finding.Level.OK, checkMigrationTo(TestDriver.URI).level());
        assertEquals(List.of(TestDriver.URI), opened);
    }

    @Test
    void shouldReportAHostThatItCannotReach() throws Exception {
        Finding found = checkMigrationTo("qemu+unix:///system?socket=" + directory.resolve("missing"));

        assertEquals(Finding.Level.PROBLEM, found.level());
        assertTrue(found.what().startsWith("VMs cannot migrate to beta: "), found.what());
    }
}
