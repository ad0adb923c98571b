package dev.liveset.tools.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.failover.PlannerPool;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Lists from which a careless reader would guarantee too much. */
class IncompleteListsTest {
    private static final String HOSTS = "Host,Datacenter,Cluster,# Memory\na,Town,Prod,65536\nb,Town,Prod,65536\n";
    private static final String VMS = "VM,Powerstate,Memory,Host\n";
    private static final String CAPABILITIES = "<capabilities><host><topology><cells><cell><memory unit='GiB'>16"
            + "</memory></cell></cells></topology></host></capabilities>";

    @TempDir
    Path directory;

    private final Warnings cautions = new Warnings();

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private PlannerPool read(String cluster, Path... files) {
        return InventoryFile.read(List.of(files), cluster, cautions);
    }

    private void refuses(String part, String cluster, Path... files) {
        String message =
                assertThrows(LivesetException.class, () -> read(cluster, files)).getMessage();
        assertTrue(message.contains(part), message);
    }

    /** Runs whatif with {@code --fail-below 1}. */
    private static void says(int code, String part, Path... files) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] words = Stream.concat(
                        Stream.of("--fail-below", "1"), Stream.of(files).map(Path::toString))
                .toArray(String[]::new);
        assertEquals(
                code,
                new CommandLine(new WhatIfCommand()).setOut(out).setErr(out).execute(words),
                text::toString);
        assertTrue(text.toString().contains(part), text::toString);
    }

    @Test
    void shouldReadThousandsSeparators() throws IOException {
        Path hosts = file("vHost.csv", HOSTS);
        for (String amount :
                List.of("131,046", "131.046", "131 046", "131\u202f046", "131'046", "1,31,046", "131,046.00")) {
            Path vms = file("vInfo.csv", VMS + "#1,poweredOn,\"" + amount + "\",a\n");
            assertEquals(131_046, read(null, hosts, vms).vm(0).memoryMib(), amount);
        }
        refuses("more cells than", null, hosts, file("vInfo.csv", VMS + "db,poweredOn,8,192,a\n"));
    }

    @Test
    void shouldKeepClustersAndDatacentersApart() throws IOException {
        Path hosts = file("vHost.csv", HOSTS + "c,City,Prod,65536\nd,Town,Test,65536\n");
        Path vms = file("vInfo.csv", VMS + "shop,poweredOn,4096,a\ntry,poweredOff,4096,d\nfar,poweredOn,4096,c\n");
        refuses("City/Prod, Test, Town/Prod", "Prod", hosts, vms);
        PlannerPool pool = read("Town/Prod", hosts, vms);
        assertEquals(List.of(2, 1), List.of(pool.hostCount(), pool.vmCount()));
    }

    @Test
    void shouldFailTheCheckWhenVmsAreMissing() throws IOException {
        Path hosts = file("vHost.csv", HOSTS);
        says(1, "hosts but no VMs", hosts);
        says(1, "no VM is running", hosts, file("off.csv", VMS + "db,poweredOff,4096,a\n"));
        Path one = file("one.csv", VMS + "db,poweredOn,4096,a\n");
        says(0, "tolerate: 1", hosts, one);
        says(1, "more VMs than are listed: b", file("counted.csv", "Host,# Memory,# VMs\na,65536,1\nb,65536,2\n"), one);
    }

    @Test
    void shouldCountInactiveDefinitionsAsRunning() throws IOException {
        String domain = "<domain><name>NAME</name><memory unit='GiB'>12</memory></domain>";
        Path a = file("a.xml", CAPABILITIES + domain.replace("NAME", "one"));
        says(1, "count as running: one, two", a, file("b.xml", CAPABILITIES + domain.replace("NAME", "two")));
        assertEquals(1, read(null, a, file("b.xml", Files.readString(a))).vmCount());
    }

    @Test
    void shouldRefuseAGuestWithoutMemory() throws IOException {
        refuses("line 2: the memory of VM 120 is not given", null, file("resources.json", """
                [{"type": "node", "node": "n1", "status": "online", "maxmem": 17179869184},
                 {"type": "qemu", "vmid": 120, "node": "n1", "status": "unknown", "hastate": "started"}]"""));
    }

    @Test
    void shouldNeedEveryPageOfAList() throws IOException {
        Path hosts = Path.of("src/test/resources/inventories/cloudstack-hosts.json");
        String page = """
                {"count": 2, "virtualmachine": [{"id": "ID", "name": "ID", "state": "Running", "memory": 512, "hostid": "a1"}]}""";
        Path first = file("1.json", page.replace("ID", "v1"));
        refuses("has 2 entries, but only 1", null, hosts, first);
        assertEquals(
                2,
                read(null, hosts, first, file("2.json", page.replace("ID", "v2")))
                        .vmCount());
    }

    @Test
    void shouldKeepAPinnedVmOnItsHosts() throws IOException {
        Path hosts = Path.of("src/test/resources/inventories/ovirt-hosts.xml");
        String vm = "<vm id='1'><name>db</name><memory>1073741824</memory><status>up</status><host id='001'/>"
                + "<placement_policy><affinity>pinned</affinity><hosts><host id='001'/>MORE</hosts></placement_policy></vm>";
        says(1, "db cannot survive the loss of host1", hosts, file("one.xml", vm.replace("MORE", "")));
        Path two = file("two.xml", vm.replace("MORE", "<host id='002'/>"));
        assertEquals(2, read(null, hosts, two).vm(0).allowedHosts().cardinality());
    }

    @Test
    void shouldReadAWorkbook() throws IOException {
        Path file = directory.resolve("export.xlsx");
        String office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
        List<String> names = List.of("vInfo", "vCPU", "vHost");
        List<String> tables =
                List.of("VM,Note,Powerstate,Memory,Host\ndb,,poweredOn,8192,a", VMS + "db,poweredOn,1,a", HOSTS);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            StringBuilder sheets = new StringBuilder();
            StringBuilder links = new StringBuilder();
            for (int i = 0; i < names.size(); i++) {
                sheets.append("<sheet name='%s' sheetId='%d' r:id='r%d'/>".formatted(names.get(i), i + 1, i));
                links.append("<Relationship Id='r%d' Type='%s/worksheet' Target='worksheets/%d.xml'/>"
                        .formatted(i, office, i));
                put(zip, "xl/worksheets/" + i + ".xml", sheet(tables.get(i)));
            }
            put(
                    zip,
                    "[Content_Types].xml",
                    "<Types><Override PartName='/xl/workbook.xml' ContentType='application/"
                            + "vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml'/></Types>");
            put(
                    zip,
                    "xl/workbook.xml",
                    "<workbook xmlns:r='" + office + "'><sheets>" + sheets + "</sheets></workbook>");
            put(zip, "xl/_rels/workbook.xml.rels", "<Relationships>" + links + "</Relationships>");
        }
        PlannerPool pool = read(null, file);
        assertEquals(List.of(2, 1), List.of(pool.hostCount(), pool.vmCount()));
        assertEquals(8192, pool.vm(0).memoryMib());
        refuses("is damaged", null, Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 300)));
    }

    private static String sheet(String csv) {
        StringBuilder xml = new StringBuilder("<worksheet><sheetData>");
        int row = 0;
        for (String line : csv.lines().toList()) {
            xml.append("<row r='").append(++row).append("'>");
            char column = 'A';
            for (String cell : line.split(",", -1)) {
                String start = "<c r='" + column++ + row;
                if (cell.matches("[0-9]+")) {
                    xml.append(start + "'><v>" + cell + "</v></c>");
                } else if (!cell.isEmpty()) {
                    xml.append(start + "' t='inlineStr'><is><t>" + cell + "</t></is></c>");
                }
            }
            xml.append("</row>");
        }
        return xml + "</sheetData></worksheet>";
    }

    private static void put(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(UTF_8));
    }
}
