package dev.liveset.daemon.xen;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class XenWatchTest {
    @TempDir
    Path root;

    private final Queue<Runnable> scans = new ArrayDeque<>();
    private long nowNanos;

    private List<String> afterNextScan(XenWatch watch) {
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        assertEquals(watch.problems(), watch.problems());
        scans.remove().run();
        List<String> found = watch.problems().stream()
                .map(problem -> problem.key().replace("application.", ""))
                .toList();
        assertTrue(scans.isEmpty(), "one scan at a time, and a pause after each");
        return found;
    }

    @Test
    void shouldReportXendomainsAndGuestsOfXlForAsLongAsTheyLast() throws IOException {
        FakeDom0 dom0 = FakeDom0.in(root);
        Path enabled = dom0.write("etc/rc3.d/S02xendomains", "");
        XenWatch watch = new XenWatch(dom0.host(), FakeDom0.DB::equals, scans::add, () -> nowNanos);
        assertEquals(List.of("xendomains", "xl old mail"), afterNextScan(watch));

        Files.move(enabled, enabled.resolveSibling("K01xendomains"));
        Files.delete(root.resolve("usr/sbin/xl.list"));
        assertEquals(List.of("xl old mail"), afterNextScan(watch), "a failure of xl resolves nothing");

        dom0.write("usr/sbin/xl.list", "");
        assertEquals(List.of(), afterNextScan(watch));
    }

    @Test
    void shouldNotReportAGuestThatLibvirtHasJustStopped() throws Exception {
        FakeDom0 dom0 = FakeDom0.in(root);
        assertEquals(List.of(), dom0.host().strayGuests(vm -> {
            dom0.write("usr/sbin/xl.list", "");
            return false;
        }));
    }
}
