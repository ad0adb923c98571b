package dev.liveset.daemon.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.daemon.xen.FakeDom0;
import dev.liveset.io.Finding;
import dev.liveset.io.probe.XenHost;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class XenSetupTest {
    @TempDir
    Path root;

    private FakeDom0 dom0;

    @BeforeEach
    void boot() throws IOException {
        dom0 = FakeDom0.in(root);
    }

    private Map<String, String> detected() {
        Settings settings = new Settings();
        ThisMachine.setHypervisor(settings, root);
        return settings.entries();
    }

    private List<String> fixes(String uri, XenHost.Managed libvirt) throws Exception {
        List<Finding> findings = new ArrayList<>();
        XenCheck.run(dom0.host(), uri, libvirt, findings);
        return findings.stream().map(Finding::fix).toList();
    }

    @Test
    void shouldUseXensDriverOnlyInDom0() throws IOException {
        assertEquals(Map.of("libvirt", "xen:///system", "move-to", "xen+ssh://{host}/system"), detected());

        dom0.write("proc/xen/capabilities", ""); // A KVM host that is itself a Xen guest.
        assertEquals(Map.of("move-to", "qemu+ssh://{host}/system"), detected());
    }

    @Test
    void shouldGiveVmsTheMemoryThatDom0Leaves() throws Exception {
        assertEquals((25_088 + 2048 + 1024) / 32 * 31, ThisMachine.memoryForVmsMib(root));

        dom0.bootedWith("placeholder");
        assertEquals(32_768 - 2048, ThisMachine.memoryForVmsMib(root));
    }

    @Test
    void shouldNameTheFixForEachProblemOfAXenHost() throws Exception {
        assertEquals(List.of(""), fixes(XenHost.LIBVIRT, vm -> true));
        assertEquals(
                List.of("Set libvirt = xen:///system in the configuration file."),
                fixes("qemu:///system", vm -> false));

        dom0.bootedWith("placeholder");
        dom0.write("etc/rc3.d/S02xendomains", "");
        assertEquals(
                List.of(
                        "Disable it: systemctl disable xendomains",
                        "Boot Xen with an option such as dom0_mem=4G,max:4G.",
                        "Shut it down, and start it through libvirt or the pool: xl shutdown 'old mail'"),
                fixes(XenHost.LIBVIRT, FakeDom0.DB::equals));
    }

    @Test
    void shouldPreferTheUnitOfXendomainsToItsScript() throws IOException {
        dom0.write("etc/rc3.d/S02xendomains", "");
        Path unit = dom0.write("lib/systemd/system/xendomains.service", "");
        assertTrue(dom0.host().xendomains().isEmpty());

        Path wants = Files.createDirectories(root.resolve("etc/systemd/system/multi-user.target.wants"));
        Files.createSymbolicLink(wants.resolve("xendomains.service"), unit);
        assertTrue(dom0.host().xendomains().isPresent());

        Files.createSymbolicLink(wants.resolveSibling("xendomains.service"), Path.of("/dev/null"));
        assertTrue(dom0.host().xendomains().isEmpty());
    }

    @Test
    void shouldRecommendXensWatchdog() throws IOException {
        Settings settings =
                new Settings().set("watchdog-device", root.resolve("watchdog").toString());
        assertEquals(
                "Use Xen's: modprobe xen_wdt && echo xen_wdt >> /etc/modules",
                WatchdogCheck.of(settings, TimingPresets.balanced(), root).fix());

        dom0.write("sys/class/watchdog/watchdog0/identity", "Software Watchdog\n");
        assertTrue(WatchdogCheck.driver(root).get(0).fix().startsWith("Replace softdog with xen_wdt"));

        dom0.write("sys/class/watchdog/watchdog0/identity", "xen_wdt\n");
        dom0.write("sys/module/xen_wdt/initstate", "live\n");
        assertEquals(
                "Add it: echo xen_wdt >> /etc/modules",
                WatchdogCheck.driver(root).get(0).fix());

        dom0.write("etc/modules-load.d/xen.conf", "xen-wdt\n");
        assertEquals(List.of(), WatchdogCheck.driver(root));

        dom0.write("usr/lib/modprobe.d/kernel.conf", "blacklist xen_wdt\n");
        assertTrue(WatchdogCheck.driver(root).get(0).what().contains("blacklisted"));
        dom0.write("var/lib/liveset/drill", "driver xen_wdt\n");
        assertEquals(List.of(), WatchdogCheck.driver(root));
    }

    @Test
    void shouldReportABlacklistedHardwareDriverUnlessTheDrillNamesIt() throws IOException {
        dom0.write("sys/class/watchdog/watchdog0/identity", "HPE iLO2+ HW Watchdog Timer\n");
        dom0.write("sys/module/hpwdt/initstate", "live\n");
        Path driver = Files.createDirectories(root.resolve("sys/class/watchdog/watchdog0/device/driver"));
        Files.createSymbolicLink(driver.resolve("module"), root.resolve("sys/module/hpwdt"));
        assertEquals(List.of(), WatchdogCheck.driver(root));

        dom0.write("usr/lib/modprobe.d/kernel.conf", "blacklist hpwdt\n");
        dom0.write("var/lib/liveset/drill", "driver HPE iLO2+ HW Watchdog Timer\n");
        assertTrue(WatchdogCheck.driver(root).get(0).what().contains("hpwdt module is blacklisted"));
        dom0.write("var/lib/liveset/drill", "module=hpwdt\n");
        assertEquals(List.of(), WatchdogCheck.driver(root));
    }

    @Test
    void shouldWarnOfAWatchdogWhoseModuleIsUnknown() throws IOException {
        dom0.write("sys/class/watchdog/watchdog0/identity", "W83627HF Watchdog\n");

        assertTrue(WatchdogCheck.driver(root).get(0).what().contains("is unknown"));
        dom0.write("sys/class/watchdog/watchdog0/identity", "i6300ESB timer\n");
        assertEquals(List.of(), WatchdogCheck.driver(root));
    }

    @Test
    void shouldStartAfterXenAndStopBeforeXendomains() throws IOException {
        try (InputStream unit = getClass().getResourceAsStream("/dev/liveset/daemon/admin/liveset.service")) {
            List<String> after = new String(unit.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("After="))
                    .flatMap(line -> List.of(line.split("[= ]", -1)).stream())
                    .toList();
            assertTrue(after.containsAll(List.of("xen.service", "xendomains.service", "virtxend.service")));
        }
    }
}
