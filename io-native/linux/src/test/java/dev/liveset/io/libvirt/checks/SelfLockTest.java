package dev.liveset.io.libvirt.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.recovery.VmNotStartedException;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SelfLockTest {
    private static String disk(String target, String image, String more) {
        return "<disk><source file='" + image + "'/><target dev='" + target + "'/>" + more + "</disk>";
    }

    private static String base(String image, String below) {
        return "<backingStore><source file='" + image + "'/>" + below + "</backingStore>";
    }

    private static Optional<SelfLock> in(String... disks) throws IOException {
        return SelfLock.in(Xml.parse("the VM", "<domain><devices>" + String.join("", disks) + "</devices></domain>"));
    }

    @Test
    void shouldNameTheBackingStoreThatASnapshotHasLeftBehind() throws IOException {
        SelfLock found = in(disk("vda", "/nfs/db", base("/nfs/snapshot", base("/nfs/db", ""))))
                .orElseThrow();

        assertTrue(found.refusal().getMessage().startsWith("the disk vda names its own image as its backing store"));
        assertFalse(VmNotStartedException.because(found.refusal()).isDiskLocked());
    }

    @Test
    void shouldNameASecondDiskThatUsesTheSameImage() throws IOException {
        String expected = "the disk vdb uses the image that vda writes to";
        String first = disk("vda", "/nfs/db", "");

        assertEquals(
                expected,
                in(first, disk("vdb", "/nfs/db", "<readonly/>")).orElseThrow().what());
        assertEquals(
                expected,
                in(first, disk("vdb", "/nfs/top", base("/nfs/db", "")))
                        .orElseThrow()
                        .what());
    }

    @Test
    void shouldAcceptImagesThatMayBeOpenedTwice() throws IOException {
        String template = base("/nfs/template", "");

        assertEquals(Optional.empty(), in(disk("vda", "/nfs/a", template), disk("vdb", "/nfs/b", template)));
        assertEquals(Optional.empty(), in(disk("vda", "/nfs/a", "<readonly/>"), disk("vdb", "/nfs/a", "<readonly/>")));
        assertEquals(
                Optional.empty(), in(disk("vda", "/nfs/a", "<shareable/>"), disk("vdb", "/nfs/a", "<shareable/>")));
        assertEquals(Optional.empty(), in(disk("vda", "", ""), disk("vdb", "", "")));
    }
}
