package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CommandRun;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files as people and programs save them: read as they were meant, or refused with the cause and its place. */
class OrdinaryFilesTest {
    private static final String POOL = """
            group,db,hard
            host,Zürich,65536,reserved=4096
            host,h2,65536,reserved=4096
            host,h3,32768,enabled=false
            vm,Büro,8192,Zürich,protected,order=2,delay=10
            vm,db1,24576,h2,protected,order=1,group=db
            vm,licence,2048,h2,protected,allowed=h2
            vm,moving,8192,Zürich,protected,to=h2
            """;

    @TempDir
    Path directory;

    private final CommandRun tool = new CommandRun();

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private String answer(String name, String text, String... more) throws IOException {
        return answer(name, text.getBytes(StandardCharsets.UTF_8), more);
    }

    private String answer(String name, byte[] text, String... more) throws IOException {
        CommandRun run = new CommandRun();
        String[] arguments = new String[2 + more.length];
        arguments[0] = "whatif";
        arguments[1] = Files.write(directory.resolve(name), text).toString();
        System.arraycopy(more, 0, arguments, 2, more.length);
        assertEquals(0, run.run(arguments), run.err::toString);
        return run.out.toString();
    }

    private void refuses(String sentence, String... arguments) {
        CommandRun run = new CommandRun();
        assertEquals(1, run.run(arguments), run.out::toString);
        assertTrue(run.err.toString().contains(sentence), run.err::toString);
        assertEquals(1, run.err.toString().lines().count(), run.err::toString);
    }

    private void tolerates(int failures, String text) throws IOException {
        String report = answer("pool.csv", text);
        assertTrue(report.contains("Host failures to tolerate: " + failures), report);
    }

    @Test
    void shouldGiveTheSameAnswerHoweverASpreadsheetSavedTheTable() throws IOException {
        String expected = answer("pool.csv", POOL);
        String quoted = POOL.replaceAll("([^,\n]+)", "\"$1\"");
        String padded = POOL.replaceAll("(?m)$", ",,,").replaceFirst("(?s),,,$", "");
        for (String same : new String[] {
            POOL.replace(',', ';'),
            POOL.replace(',', '\t'),
            POOL.replace(",", ", "),
            quoted,
            quoted.replace(",", ", "),
            quoted.replace(',', ';'),
            padded + ",,,,,\n,,,,,\n",
            "sep=,\n" + POOL,
            "```csv\n" + POOL + "```\n",
            "Our pool,,,\n,,,\n" + POOL,
            "Type,Name,Memory,Host\n" + POOL,
            "Type,Name,Memory (GB),Host\n"
                    + POOL.replace(",8192", ",8")
                            .replace(",65536", ",64")
                            .replace(",32768", ",32")
                            .replace(",24576", ",24")
                            .replace(",2048", ",\"2,0\""),
            POOL + "Total,,108544,,\n",
            POOL.replace("8192", "8.192E+03"),
            POOL.replace("8192", "8192.0"),
            POOL.replace("8192", "8 GiB").replace("65536", "64 GB"),
            POOL.replace("8192", "\"8,0 GiB\""),
            POOL.replace(',', ';').replace("65536", "65\u00a0536"),
            POOL.replace("vm,", "VM,").replace("host,", "Host,").replace("protected", "Protected"),
            POOL.replace("reserved=", "Reserved = ").replace("enabled=false", "ENABLED=no"),
            POOL.replace("to=h2", "to=H2"),
            POOL.replace("vm,Büro", "vm,Bu\u0308ro"),
            POOL.replace("\n", "\r\n"),
            POOL.replace("\n", "\r"),
            "\uFEFF" + POOL,
            POOL + "   \n\n"
        }) {
            assertEquals(expected, answer("same.csv", same), same);
        }
        for (String charset : new String[] {"UTF-16LE", "windows-1252"}) {
            Path other = Files.write(Path.of(file("other.csv", "")), POOL.getBytes(Charset.forName(charset)));
            refuses("not UTF-8 text", "whatif", other.toString());
        }
    }

    @Test
    void shouldNameTheCauseOfWhatItCannotRead() throws IOException {
        refusesCell("vm,v,\"8,192\",h1", "which could mean two numbers; write 8192 or 8.1920");
        refusesCell("vm,v,n/a,h1", "but found 'n/a'");
        refusesCell("vm,\"v\nw\",8192,h1", "a quotation mark may be missing");
        refusesCell("vm,\u001b[31mv,8192,h1", "without control characters");
        refusesCell("vm.,v,8192,h1", "expected host, vm or group, but found 'vm.'");
        refusesCell("host,h1,8192", "but 'h1' is also in line 1");
        refusesCell("vm,v,8192,h1,protected,ordr=1", "; write order");
        refuses("the file is empty", "whatif", file("empty.csv", ""));
        refusesCell("vm;v;8192;h1", "expected separate cells, but found 'vm;v;8192;h1'");
        refusesCell("vm v 8192 h1", "but found 'vm v 8192 h1'");
        refusesCell("machine,,8192,h1", "but found 'machine'");
        StringBuilder resources = new StringBuilder("host,h2,8192");
        for (int i = 0; i < 10_000; i++) {
            resources.append(",r").append(i).append("=1");
        }
        refusesCell(resources.toString(), "at most 64 different resources, but 'r64' is one more");
        refuses("has no clusters", "whatif", file("own.csv", POOL), "--cluster", "Main");
    }

    private void refusesCell(String row, String sentence) throws IOException {
        String file = file("refused.csv", "host,h1,65536\n" + row + "\n");
        refuses("refused.csv, line 2, column ", "whatif", file);
        refuses(sentence, "whatif", file);
    }

    @Test
    void shouldTakeASettingInAnyLettersAndRefuseOneThatItDoesNotKnow() throws IOException {
        tolerates(0, "host,h1,8192,Reserved=4096\nhost,h2,8192,RESERVED=4096\nvm,a,4096,h1\nvm,b,4096,h2\n");
        tolerates(0, "host,h1,8192\nhost,h2,8192,Enabled=0\nvm,a,4096,h1\n");
        String file = file("pool.csv", "host,h1,8192\nhost,h2,8192,disabled=1\nvm,a,4096,h1\n");
        refuses(
                "pool.csv, line 2, column 4: expected a known setting, but found 'disabled'; write enabled=false",
                "whatif",
                file);
    }

    @Test
    void shouldRefuseAMemberOfABatchThatWouldChangeTheAnswer() throws IOException {
        String line = "{\"id\":7,\"free_mib\":[4096,4096],\"vm_mib\":[4096],\"vm_host\":[0]";
        refuses(
                "expected no member \"enabled\"",
                "whatif",
                "--batch",
                file("typo.jsonl", line + ",\"enabled\":[true,false]}"));
        refuses("write \"vm_mib\"", "whatif", "--batch", file("typo.jsonl", line + ",\"vm_mbi\":[1]}"));
        assertEquals(0, tool.run("whatif", "--batch", file("notes.jsonl", line + ",\"seed\":1,\"family\":\"main\"}")));
        assertTrue(tool.out.toString().contains("\n7,1,1,1,1,"), tool.out::toString);
        refuses(
                "list.json, line 1, column 1: expected a pool in",
                "whatif",
                "--batch",
                file("list.json", "[" + line + "}]"));
        refuses(
                "line 1, column 1: expected a pool in this",
                "whatif",
                "--batch",
                file("pretty.json", "{\n" + line + "}\n}"));
        refuses("--batch prints CSV", "whatif", "--batch", file("notes.jsonl", line + "}"), "--json", "-");
    }

    @Test
    void shouldTakeUnitsInABatchAndQuestionWhatIsHardToBelieve() throws IOException {
        String pool = "{\"free_mib\":[\"64 GiB\",65536],\"vm_mib\":[VM],\"vm_host\":[0]}\n";
        assertEquals(0, tool.run("whatif", "--batch", file("units.jsonl", pool.replace("VM", "\"48 GiB\""))));
        assertEquals("", tool.err.toString());
        assertEquals(
                0,
                tool.run(
                        "whatif",
                        "--batch",
                        file("units.jsonl", pool.replace("VM", "48").repeat(9))));
        assertTrue(
                tool.err.toString().contains("units.jsonl, line 1: the VM vm0 has 48 MiB among"), tool.err::toString);
        assertEquals(3, tool.err.toString().lines().count(), tool.err::toString);
    }

    @Test
    void shouldWriteCellsThatStayTextWithoutControlCharacters() throws IOException {
        String pools = "{\"id\":\"ID\",\"free_mib\":[1,1],\"vm_mib\":[1],\"vm_host\":[0]}\n";
        String file = file(
                "ids.jsonl",
                pools.replace("ID", "=1+2")
                        + pools.replace("ID", "=A(\\\"x\\\",1)")
                        + pools.replace("ID", "-site-2")
                        + pools.replace("ID", "a\\u001b[31mred")
                        + pools.replace("ID", "a;=1+2")
                        + pools.replace("ID", "-5"));
        assertEquals(0, tool.run("whatif", "--batch", file));
        assertEquals(
                java.util.List.of("'=1+2", "\"'=A(\"\"x\"\",1)\"", "'-site-2", "a.[31mred", "\"a;=1+2\"", "-5"),
                tool.out
                        .toString()
                        .lines()
                        .skip(1)
                        .map(line -> line.replaceFirst(",1,1,1,1,.*", ""))
                        .toList());
    }

    @Test
    void shouldRefuseHalfACharacter() throws IOException {
        String hosts = "{\"hosts\": [{\"name\": \"h1\", \"memory_mib\": 4096}],\n \"vms\": ";
        refuses(
                "half.json, line 2, column 19: expected valid Unicode",
                "whatif",
                file("half.json", hosts + "[{\"name\": \"mail \\ud83d\", \"memory_mib\": 1024}]}"));
    }

    @Test
    void shouldQuestionAmountsThatAreHardToBelieve() throws IOException {
        assertEquals(
                0, tool.run("whatif", file("units.csv", "host,h1,65536\nhost,h2,65536\nvm,a,48,h1\nvm,b,48,h2\n")));
        assertTrue(
                tool.err
                        .toString()
                        .contains("units.csv, line 3: the VM a (and 1 more) has 48 MiB among hosts of up to"
                                + " 64 GiB; write 48 GiB if that was meant."),
                tool.err::toString);
        CommandRun reserve = new CommandRun();
        assertEquals(0, reserve.run("whatif", file("units.csv", "host,h1,65536,reserved=4\n")));
        assertTrue(reserve.err.toString().contains("line 1: the reserve of host h1 has 4 MiB"), reserve.err::toString);
        CommandRun mixed = new CommandRun();
        assertEquals(0, mixed.run("whatif", file("units.csv", "host,h1,64,reserved=4096\n")));
        assertTrue(mixed.err.toString().contains("h1 has 64 MiB, less than it reserves"), mixed.err::toString);
        CommandRun plain = new CommandRun();
        assertEquals(0, plain.run("whatif", file("units.csv", "host,h1,65536\nvm,a,48 GiB,h1\n")));
        assertEquals("", plain.err.toString());
    }

    @Test
    void shouldSayThatAHaltedVmCountsAsProtected() throws IOException {
        assertEquals(0, tool.run("whatif", file("halted.csv", "host,h1,8192\nvm,db1,4096,h1\nvm,old,16384,\n")));
        assertTrue(tool.err.toString().contains("old is not running, but is counted as protected"), tool.err::toString);
    }

    @Test
    void shouldFindTheNameInAChangeWhateverIsInIt() throws IOException {
        String pool = "host,h1,8192\nhost,h2,8192\nvm,=db1,1024,h1\nvm,a=b,1024,,protected\nvm,\"c, d\",1024,h1\n";
        assertTrue(answer("p.csv", pool, "--change", "migrate-vm =db1=h2").contains("migrate-vm =db1=h2: allowed"));
        assertTrue(answer("p.csv", pool, "--change", "start-vm a=b = h2").contains("start-vm a=b = h2: allowed"));
        assertTrue(answer("p.csv", pool, "--change", "stop-vm c, d").contains("stop-vm c, d: allowed"));
        String file = file("p.csv", pool);
        refuses("names a host that already exists", "whatif", file, "--change", "add-host h1 = 64 GiB");
        refuses("names a host that already exists", "whatif", file, "--change", "add-host H1=64 GiB");
        refuses("names no VM of the inventory (is it 'a=b'?)", "whatif", file, "--change", "stop-vm ab");
        String cpus = file("cpus.csv", "host,h1,8192,cpus=4\nvm,a,1024,h1,cpus=1\n");
        refuses("has 'cpus' twice", "whatif", cpus, "--change", "add-host h2=64 GiB,cpus=1,cpus=4");
    }

    @Test
    void shouldAllowNothingWhenNothingWasMeasured() throws IOException {
        assertEquals(1, tool.run("timings", "--measured", file("times.txt", "")));
        assertTrue(tool.out.toString().contains("fast: not allowed: nothing was measured"), tool.out::toString);
        CommandRun half = new CommandRun();
        assertEquals(1, half.run("timings", "--measured", file("times.txt", "statefile-latency 5 9000\n")));
        assertTrue(half.out.toString().contains("fast: not allowed: pause was not measured"), half.out::toString);
    }

    @Test
    void shouldPrintNothingThatSteersATerminal() throws IOException {
        refuses(
                "expected milliseconds, for example 12.5, but found '.[31m5'",
                "timings",
                "--measured",
                file("times.txt", "pause \u001b[31m5 1\n"));
        assertEquals(2, tool.run("whatif", "--\u001b[31m"));
        assertTrue(tool.err.toString().contains("--.[31m"), tool.err::toString);
    }

    @Test
    void shouldNameTheLineOfAMistakeInAScenario() throws IOException {
        Path scenario = Files.createDirectory(directory.resolve("scenario"));
        Files.writeString(scenario.resolve("setup.properties"), "\uFEFFhosts = 2\n");
        Files.writeString(scenario.resolve("timeline.txt"), "20 \u001b[31mpower-off h1\n");
        refuses(
                "The timeline's line 1, '20 .[31mpower-off h1', cannot be understood: there is no verb '.[31mpower-off'",
                "simulate",
                "--scenario",
                scenario.toString());
        Files.writeString(scenario.resolve("timeline.txt"), "# nothing\n");
        refuses("The timeline is empty", "simulate", "--scenario", scenario.toString());
        Files.writeString(scenario.resolve("setup.properties"), "# two\nhosts = two\n");
        refuses(
                "setup.properties, line 2: 'hosts' is 'two' and must be a number from 1 to 64",
                "simulate",
                "--scenario",
                scenario.toString());
        Files.writeString(scenario.resolve("setup.properties"), "hosts = 2\nhosts = 3\n");
        refuses("setup.properties, line 2: 'hosts' is also in line 1", "simulate", "--scenario", scenario.toString());
    }
}
