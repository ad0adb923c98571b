package dev.liveset.tools.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One pool as each tool lists it. */
class ForeignFormatsTest {
    private static final Path LISTS = Path.of("src/test/resources/inventories");

    @TempDir
    Path directory;

    private final Warnings cautions = new Warnings();

    private PlannerPool read(String cluster, String... names) {
        List<Path> files = new ArrayList<>();
        for (String name : names) {
            files.add(LISTS.resolve(name));
        }
        return InventoryFile.read(files, cluster, cautions);
    }

    /** What can be used of each host, and what each VM needs, where it runs and whether it is restarted. */
    private static List<String> told(PlannerPool pool) {
        List<String> told = new ArrayList<>();
        for (int h = 0; h < pool.hostCount(); h++) {
            long mib = pool.host(h).memoryMib() - pool.host(h).reservedMib();
            told.add(pool.host(h).name() + " " + mib + (pool.host(h).enabled() ? "" : " in maintenance"));
        }
        for (int v = 0; v < pool.vmCount(); v++) {
            PlannerVm vm = pool.vm(v);
            told.add(vm.name() + " " + vm.memoryMib() + " on " + vm.host() + " " + vm.protection());
        }
        return told;
    }

    private void isThePool(PlannerPool pool) {
        assertEquals(
                List.of(
                        "host1 65536",
                        "host2 65536",
                        "host3 65536 in maintenance",
                        "db 16384 on 0 PROTECTED",
                        "web 8192 on 1 PROTECTED",
                        "old 8192 on -1 UNPROTECTED"),
                told(pool));
    }

    @Test
    void shouldReadWhatEachToolLists() {
        isThePool(read(null, "xe.txt"));
        isThePool(read(null, "xe-minimal.txt"));
        isThePool(read(null, "proxmox.json"));
        isThePool(read("Main", "vHost.csv", "vInfo.csv"));
        isThePool(read("Main", "vInfo.csv", "vHost.csv"));
        isThePool(read(null, "ovirt-hosts.xml", "ovirt-vms.xml"));
        isThePool(read(null, "ovirt-hosts.json", "ovirt-vms.xml"));
        isThePool(read(null, "cloudstack-hosts.json", "cloudstack-vms.json"));
        assertEquals(List.of(), cautions.sentences());
    }

    @Test
    void shouldReadTablesOfRvtoolsWithOtherLettersAndATotal() throws IOException {
        String hosts = """
                HOST;IN MAINTENANCE MODE;# MEMORY
                host1;False;65536
                host2;False;65536
                host3;True;65536
                Total;;196608
                """;
        String vms = """
                vm;powerstate;memory;host
                db;poweredOn;16384;host1
                web;poweredOn;8192;host2
                old;poweredOff;8192;host2
                Total;;32768;
                """;
        isThePool(InventoryFile.read(List.of(file("hosts", hosts), file("vms", vms)), null, cautions));
    }

    @Test
    void shouldReadListsOfXeBelowThePromptOfAShell() throws IOException {
        String typed = "[09:15 host1 ~]# xe host-list params=all\n" + Files.readString(LISTS.resolve("xe.txt"));
        isThePool(InventoryFile.read(List.of(file("typed", typed)), null, cautions));
    }

    @Test
    void shouldRefuseMinimalListsOfXeThatDoNotBelongTogether() throws IOException {
        String all = Files.readString(LISTS.resolve("xe-minimal.txt"));
        refuses("line 3: the output has 2 values, but that of line 1 has 3", file("a", all.replace("host2,", "")));
        refuses("line 1: the lists lack enabled", file("b", all.replace("=enabled", "=address")));
        refuses("line 11: 'uuid' is asked for in line 1 too", file("c", all.replace("=enabled", "=uuid")));
        refuses("line 11: with 'tags=a'", file("d", all.replace("=enabled", "=enabled tags=a")));
        refuses("line 3: the command has no output", file("e", all.replace("host1,host2,host3\n", "")));
    }

    @Test
    void shouldReadAFileOfLibvirtForEachHostAndSayThatItKnowsNoProtection() {
        assertEquals(
                List.of(
                        "host1 65536",
                        "host2 65536",
                        "db 16384 on 0 PROTECTED",
                        "web 8192 on 1 PROTECTED",
                        "old 8192 on -1 UNPROTECTED"),
                told(read(null, "host1.xml", "host2.xml")));
        assertEquals(1, cautions.sentences().size());
        assertTrue(cautions.sentences().get(0).contains("all 2 that run count as protected"));
    }

    @Test
    void shouldCountWhatIsNeitherRunningNorStoppedWhereItTakesMemory() throws IOException {
        String node = "{\"type\": \"node\", \"node\": \"n\", \"status\": \"online\", \"maxmem\": 17179869184}";
        assertEquals(
                List.of("n 16384", "db 1024 on 0 PROTECTED"),
                told(one(
                        "a.json",
                        "[" + node + ", {\"vmid\": 1, \"name\": \"db\", \"node\": \"n\","
                                + " \"status\": \"paused\", \"maxmem\": 1073741824}]")));
        String host = "<host id='1'><name>n</name><memory>17179869184</memory><status>up</status></host>";
        String vm = "<vm><name>db</name><memory>1073741824</memory><status>STATUS</status>";
        assertEquals(
                List.of("n 16384", "db 1024 on -1 UNPROTECTED"),
                told(one("a.xml", host + vm.replace("STATUS", "suspended") + "</vm>")));
        assertEquals(
                List.of("n 16384", "db 1024 on 0 PROTECTED"),
                told(one("a.xml", host + vm.replace("STATUS", "migrating") + "<host id='1'/></vm>")));
        refuses("it has no 'host.id'", file("b.xml", host + vm.replace("STATUS", "up") + "</vm>"));
    }

    private PlannerPool one(String name, String text) throws IOException {
        return InventoryFile.read(List.of(file(name, text)), null, cautions);
    }

    private void refuses(String part, Path... files) {
        String sentence = assertThrows(LivesetException.class, () -> InventoryFile.read(List.of(files), null, cautions))
                .getMessage();
        assertTrue(sentence.contains(part), sentence);
        assertEquals(1, sentence.lines().count(), sentence);
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void shouldGuessNothingOfAWordThatAnotherProgramChanged() throws IOException {
        String node = "{\"type\":\"node\",\"node\":\"NAME\",\"status\":\"STATUS\",\"maxmem\":1.7179869184E10}";
        String vm = "{\"vmid\":9,\"name\":\"image\",\"node\":\"n\",\"status\":\"running\",\"maxmem\":1073741824.0,"
                + "\"template\":1.0}";
        String up = node.replace("NAME", "n").replace("STATUS", "Online");
        String off = node.replace("NAME", "m").replace("STATUS", "offline");
        assertEquals(List.of("n 16384", "m 16384"), told(one("a.json", "[" + up + "," + off + "," + vm + "]")));
        assertTrue(
                cautions.sentences().get(0).endsWith("these hosts are not up, so they count as failed: m."),
                cautions.sentences()::toString);
        refuses("expected 'status' as online", file("b.json", "[" + node + "]"));
        String hosts = "Host,Cluster,in Maintenance Mode,# Memory\nh1,Main,WAHR,65536\n";
        refuses("line 2: expected 'in Maintenance Mode' as true, yes, 1, false", file("vHost.csv", hosts));
    }

    @Test
    void shouldSayWhatAListLacks() throws IOException {
        refuses("has the clusters Main, Test", LISTS.resolve("vHost.csv"), LISTS.resolve("vInfo.csv"));
        refuses("lists VMs but no hosts", LISTS.resolve("ovirt-vms.xml"));
        refuses("line 1: the VM db runs on the host host1, which is not listed", file("some.json", """
                [{"type": "node", "node": "host9", "status": "online", "maxmem": 1073741824}, {"vmid": 1, "name": "db",
                "node": "host1", "status": "running", "maxmem": 1073741824}]"""));
        refuses(
                "as xe prints with --minimal",
                file("ids", "11111111-0000-4000-8000-000000000001," + "11111111-0000-4000-8000-000000000002\n"));
        refuses("line 1: it has no 'resident-on'", file("short", """
                uuid ( RO)           : 21111111-0000-4000-8000-000000000002
                     name-label ( RW): db
                    power-state ( RO): running
                """));
        refuses(
                "line 1: it has no name",
                file("blank.xml", "<host id='1'><name> </name><memory>1073741824</memory><status>up</status></host>"));
        refuses("JSON in which no host or VM was found", file("other.json", "{\"pets\": [{\"name\": \"cat\"}]}"));
        refuses("line 2: this is not well-formed XML", file("cut.xml", "<hosts>\n<host id='1'>"));
        refuses("XML in which no host or VM was found", LISTS.resolve("host1.xml"), file("other.xml", "<pets/>"));
        refuses("host1 is also in", LISTS.resolve("host1.xml"), LISTS.resolve("host1.xml"));
        refuses("no host or VM was found; add params=all", file("few", """
                uuid ( RO)                : 11111111-0000-4000-8000-000000000001
                          name-label ( RW): host1
                    name-description ( RW): Default install
                """));
        refuses("with --output-format json", file("people", "┌──────┬──────┐\n│ id   │ type │\n"));
        refuses(
                "is a complete inventory; give it without other files",
                file("a.csv", "host,h1,1024\n"),
                LISTS.resolve("vHost.csv"));
    }

    @Test
    void readsTheDatabaseColumnNamesOfRvtools() throws IOException {
        Path hosts = withHeading(
                "vHost.csv",
                "vHostName;vHostDatacenter;vHostCluster;vHostConfigStatus;vHostinMaintenanceMode;vHostCpuModel;"
                        + "vHostNumCpu;vHostMemorySize;vHostOverallMemoryUsage");
        Path vms = withHeading(
                "vInfo.csv",
                "vInfoVMName;vInfoPowerstate;vInfoTemplate;vInfoSRMPlaceHolder;vInfoCPUs;vInfoMemory;vInfoNotes;"
                        + "vInfoDataCenter;vInfoCluster;vInfoHost");
        isThePool(InventoryFile.read(List.of(hosts, vms), "Main", cautions));
    }

    private Path withHeading(String name, String heading) throws IOException {
        return Files.writeString(
                directory.resolve(name), Files.readString(LISTS.resolve(name)).replaceFirst(".*", heading));
    }
}
