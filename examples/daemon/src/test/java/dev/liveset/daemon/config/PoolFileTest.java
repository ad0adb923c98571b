package dev.liveset.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PoolFileTest {
    private static final String REST = """
            pool = Test
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77
            vms = 10
            host.h1 = 00000000-0000-4000-8000-000000000001 127.0.0.1:21694
            """;

    @TempDir
    Path directory;

    private PoolFile read(String more) throws IOException {
        Path file = directory.resolve("pool");
        Files.writeString(file, REST + more);
        return PoolFile.read(file);
    }

    private String refusal(String more) {
        return assertThrows(LivesetException.class, () -> read(more)).getMessage();
    }

    private void means(String name, Timings timings) throws IOException {
        Timings read = read("statefile = sf\ntimings = " + name).pool().timings();
        assertEquals(timings.heartbeatTimeoutNanos(), read.heartbeatTimeoutNanos());
        assertEquals(timings.watchdogTimeoutNanos(), read.watchdogTimeoutNanos());
        assertEquals(timings.bootJoinTimeoutNanos(), read.bootJoinTimeoutNanos());
    }

    @Test
    void shouldKnowReadyTimingsByName() throws IOException {
        means("fast", TimingPresets.fast());
        means("balanced", TimingPresets.balanced());
        means("patient", TimingPresets.patient());
        means("default", Timings.builder().build());
        assertTrue(refusal("statefile = sf\ntimings = quick")
                .contains("write fast, responsive, balanced, patient or default"));
    }

    @Test
    void shouldRefuseReadyTimingsBesideSingleOnes() {
        String sentence = refusal("statefile = sf\ntimings = fast\nwatchdog = 4 s / 4 s");
        assertTrue(sentence.contains("'timings'") && sentence.contains("'watchdog'"), sentence);
    }

    @Test
    void shouldTakeAStatefileBesideThePoolFileOrADiskBySerialNumber() throws IOException {
        assertEquals(
                directory.resolve("sf"), read("timings = fast\nstatefile = sf").statefile());
        assertEquals(
                Path.of("/dev/sdb"),
                read("timings = fast\nstatefile = /dev/sdb").statefile());
        Path disk = read("timings = fast\nstatefile = serial: no-such-disk").statefile();
        LivesetException refused = assertThrows(LivesetException.class, () -> StatefileDisk.open(disk));
        assertTrue(refused.getMessage().contains("serial number 'no-such-disk'"), refused::getMessage);
    }

    private String refused(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("pool"), text);
        String sentence =
                assertThrows(LivesetException.class, () -> PoolFile.read(file)).getMessage();
        assertEquals(1, sentence.lines().count(), sentence);
        return sentence;
    }

    private void reads(String text) throws IOException {
        PoolFile read = PoolFile.read(Files.writeString(directory.resolve("pool"), text));
        assertEquals("Lab", read.pool().name());
        assertEquals(2, read.pool().hostCount());
        assertEquals("lab2", read.pool().host(1).name());
        assertEquals(100, read.maxVms());
    }

    @Test
    void shouldReadAPoolFileHoweverAnEditorSavedIt() throws IOException {
        reads(PoolFile.EXAMPLE);
        reads("\uFEFF" + PoolFile.EXAMPLE.replace("\n", "\r\n"));
        reads(PoolFile.EXAMPLE.replace(" = ", "\u00a0= "));
        reads(PoolFile.EXAMPLE.replace("250 ms", "250\u00a0ms"));
        reads(PoolFile.EXAMPLE.replaceAll("= ([^\n]*)", "= \"$1\""));
        reads(PoolFile.EXAMPLE.replace("vms ", "VMs ").replace("host.", "Host."));
        reads(PoolFile.EXAMPLE.replace("vms ", "# a comment that ends in \\\nvms "));
        reads(PoolFile.EXAMPLE.replace("= Lab", "= \\\n   Lab"));
    }

    @Test
    void shouldNameTheLineOfAMistake() throws IOException {
        String text = PoolFile.EXAMPLE;
        assertTrue(refused(text.replace("lab2 ", "lab1 ")).contains("pool, line 14: 'host.lab1' is also in line 13"));
        assertTrue(
                refused(text.replace(".12:", ".11:")).contains("line 14: the address 127.0.0.11:21694 is configured"));
        assertTrue(refused(text.replace("0002 ", "0001 ")).contains("line 14: the id 00000000-0000"));
        for (String vms : new String[] {"0", "-1", "70000", "many"}) {
            assertTrue(refused(text.replace("= 100", "= " + vms)).contains("line 4: '" + vms + "' must be"));
        }
        assertTrue(refused(text.replace("vms ", "vm  ")).contains("line 4: 'vm' is an unknown entry; write vms"));
        assertTrue(refused(text.replace("= Lab", "= Lab\\nERROR")).contains("line 1: the name 'Lab.ERROR'"));
        assertTrue(refused(text.replace("host.lab1", "host.\\u001b[31m")).contains("line 13: the name '.[31m'"));
        assertTrue(refused(text.replace("250 ms", "250 quick")).contains("line 5: '250 quick ' is not a duration"));
        assertTrue(refused(text.replace(".img", ".img # the disk"))
                .contains("line 3: 'statefile.img # the disk' ends in"));
        assertTrue(
                refused(text.replace("statefile.img", "/dev/My\\x20Disk")).contains("line 3: 'statefile    = /dev/My"));
        assertTrue(
                refused(text.replace(".img", "\\u0000")).contains("line 3: 'statefile.' cannot be a path here (Nul"));
        assertTrue(refused(text + "Memory = 1 GiB\nmemory = 2 GiB\n").contains("line 16: 'memory' is also in line 15"));
        assertTrue(refused("").contains("is empty"));
    }

    @Test
    void warnsOfACommentAfterAValueAndKeepsThePoolsName() throws IOException {
        PrintStream err = System.err;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setErr(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            for (String name : List.of("\"Rack #1\"", "Rack \\#1", "Rack #1")) {
                assertEquals(0, said.size());
                Path file = Files.writeString(
                        directory.resolve("pool"), REST.replace("Test", name) + "statefile = sf\ntimings = fast");
                assertEquals("Rack #1", PoolFile.read(file).pool().name());
            }
        } finally {
            System.setErr(err);
        }
        assertTrue(said.toString(StandardCharsets.UTF_8).contains("line 1: the whole of 'Rack #1' is the value"));
    }

    @Test
    void namesEachHeartbeatPortOnce() throws IOException {
        PoolFile file =
                read("statefile = sf\ntimings = fast\nhost.h2 = 00000000-0000-4000-8000-000000000002 127.0.0.2:21694");
        assertEquals("A firewall between the hosts must allow UDP port 21694.", file.firewallAdvice());
    }
}
