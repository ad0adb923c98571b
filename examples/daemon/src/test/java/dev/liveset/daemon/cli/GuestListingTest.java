package dev.liveset.daemon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.xen.FakeDom0;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GuestListingTest {
    @TempDir
    Path root;

    private int code;

    private List<String> list(String virsh, String xl) throws Exception {
        FakeDom0 dom0 = FakeDom0.in(root);
        assertTrue(dom0.write("usr/sbin/virsh", "#!/bin/sh\n" + virsh).toFile().setExecutable(true));
        if (xl != null) {
            dom0.write("usr/sbin/xl", "#!/bin/sh\n" + xl);
        }
        GuestListing guests = new GuestListing();
        String script = "PATH=" + root.resolve("usr/sbin") + ":$PATH\n" + GuestListing.SCRIPT;
        code = RemoteShell.follow(List.of("/bin/sh", "-c"), script, guests::read);
        return List.copyOf(guests.names().values());
    }

    @Test
    void shouldAddTheGuestsThatOnlyXlKnows() throws Exception {
        String virsh = "echo 00000000-0000-0000-0000-000000000000 Domain-0; echo " + FakeDom0.DB + " db";

        assertEquals(List.of("db", "old mail"), list(virsh, null));
        assertEquals(0, code);
    }

    @Test
    void shouldFailOnlyIfAToolHangs() throws Exception {
        assertEquals(List.of("db"), list("echo " + FakeDom0.DB + " db", "exit 1"));
        assertEquals(0, code);

        list("exit 124", null);
        assertEquals(124, code);
        list("exit 1", "exit 124");
        assertEquals(124, code);
    }
}
