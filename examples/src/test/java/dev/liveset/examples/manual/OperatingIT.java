package dev.liveset.examples.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.cli.XeCommand;
import dev.liveset.daemon.config.HostFile;
import dev.liveset.examples.CliPool;
import dev.liveset.examples.CliPool.Answer;
import dev.liveset.examples.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of SETUP.md and OPERATING.md that work on a single machine, exactly as they are written. */
@Tag("slow")
@Timeout(400)
class OperatingIT {
    private static final Path PAGE = Path.of("..", "core", "docs", "operate", "OPERATING.md");
    private static final String HEADING = "## Three hosts on one machine";

    /** These need another machine, or restart all agents for minutes; see {@code PoolChangesIT}. */
    private static final Pattern CHANGES_THE_POOL = Pattern.compile(
            "(pool-join|pool-eject|host-reboot|liveset (host (add|remove|replace)|ha (timings|policy|disk)))( .*)?");

    /** Stands in for ssh: all hosts are on this machine, and differ in their state directories. */
    private static final String SSH = """
            #!/bin/sh
            [ -d "$1" ] || exit 255
            exec sh -c "$2 --state-dir $1"
            """;

    @TempDir
    Path directory;

    private List<String> blocks;
    private CliPool shell;

    @BeforeEach
    void readTheManual() throws IOException {
        List<String> page = Files.readAllLines(PAGE.resolveSibling("SETUP.md"));
        blocks = new ArrayList<>();
        boolean inside = false;
        for (String line : page.subList(page.indexOf(HEADING), page.indexOf("## Prepare the storage and ssh"))) {
            if (line.startsWith("    ")) {
                String text = line.substring(4) + "\n";
                blocks.add(inside ? blocks.remove(blocks.size() - 1) + text : text);
            }
            inside = line.startsWith("    ");
        }
        assertEquals(2, blocks.size(), blocks::toString);
        shell = new CliPool(directory, List.of("bash", "-c"));
        shell.program("ssh", SSH);
    }

    @AfterEach
    void endTheHosts() throws Exception {
        shell.end();
    }

    @Test
    void shouldWorkAsWritten() throws Exception {
        shell.done("set -e\n"
                + blocks.get(0).replace("/tmp/pool", directory.resolve("pool").toString()));
        await("liveset status --state-dir alpha", text -> text.contains("3 of 3 hosts online"));
        runEverydayTasks();
        order(directory.resolve("pool"), "alpha", "ha on"); // The table ends with HA off.
        for (String order : blocks.get(1).lines().toList()) {
            shell.done("cd pool && " + order);
        }
        await("liveset vm list --state-dir alpha", text -> text.matches("(?s).*web +running +beta.*"));
        makeMistakes();
        manageSeveralVms();
        followTheManualOfXe();
        setPlacementRules();
        rebootAsWithXe();

        shutDownAndRestartThePool();

        shell.done("cd pool && kill -9 $(cat beta.pid)");
        await("liveset status --state-dir alpha", text -> text.contains("! beta is not responding."));
        String moved =
                await("liveset vm list --state-dir alpha", text -> text.matches("(?s).*web +running +(alpha|gamma).*"));
        String host = moved.contains("alpha") ? "alpha" : "gamma";
        String other = moved.contains("alpha") ? "gamma" : "alpha";
        String status =
                shell.type("cd pool && liveset status --state-dir alpha").text();
        assertTrue(status.contains("! beta stopped responding on both"), status);

        Answer refused = shell.type("cd pool && liveset host off --state-dir " + host);
        assertEquals(1, refused.code(), refused::text);
        assertTrue(refused.text().contains("VMs are running on " + host + ": web"), refused::text);
        shell.done("cd pool && liveset host maintenance " + host + " --state-dir " + other);
        await("liveset vm list --state-dir " + other, text -> text.matches("(?s).*web +running +" + other + ".*"));
        Answer back = shell.type("cd pool && liveset host-enable host=" + host + " --json --state-dir " + other);
        assertTrue(back.text().contains("{\"status\":\"DONE\",\"sentence\":\"" + host + " is rejoining"), back::text);
        await("liveset status --state-dir " + host, text -> text.contains("2 of 3 hosts online"));
        String told = shell.type("cd pool && liveset why -v " + host + " --state-dir " + other)
                .text();
        assertTrue(told.contains("LEFT") && !told.contains("EVICTED") && !told.contains("HOST_RE"), told);
    }

    private void makeMistakes() throws Exception {
        refused("vm add web 128 MiB", "web already exists with different settings");
        refused("why wbe", "no host or VM 'wbe'");
        refused("pool on", "The pool is already on. ");
        refused("pool on --reach 'ssh {host}'", "The pool is already on. ");
        refused("host off beta", "VMs are running on beta: web");
        refused("host restart beta --reach 'ssh far-{host}'", "'ssh far-beta' could not reach beta");
        refused("host restart beta --reach 'ssh gamma'", "This is host gamma. Run the command on beta");
        refused("host off bet --reach 'ssh {host}'", "There is no host 'bet'");
        refused("host add delta 127.0.0.2:21694 --json", "{\"status\":\"REFUSED\",\"sentence\":");
        refused("host restart beta --json", "{\"status\":\"REFUSED\",\"sentence\":\"This is host alpha.");
        refused("host restart", "was not started by the systemd unit");
        refused("host add delta 127.0.0.2:21694", "an address of host beta");
        shell.done(
                "cd pool && liveset vm export --state-dir alpha | sed 's/^[0-9a-f]\\{8\\}/00000000/; s/=web/=new/' > list"
                        + " && echo nonsense >> list");
        refused(
                "vm import list",
                "No VM was imported. list, line "
                        + Files.readAllLines(directory.resolve("pool/list")).size());
        refused("why new", "no host or VM 'new'");
        says(1, "alert test", "No alert program is configured on alpha");
    }

    /** Runs a command on alpha, in this JVM, and returns what it prints. */
    private String says(int code, String words, String part) {
        CommandRun tool = new CommandRun();
        int exit = tool.run((words + " --state-dir " + directory.resolve("pool/alpha")).split(" ", -1));
        String said = tool.out.toString() + tool.err;
        assertTrue(exit == code && said.contains(part), () -> words + ": " + exit + " " + said);
        return said.strip();
    }

    private void manageSeveralVms() {
        says(2, "vm add a", "Usage: vm add NAME MEMORY");
        says(2, "vm add a lots", "not an amount of memory");
        says(2, "vm move web", "Usage: liveset vm migrate VM... HOST");
        says(2, "vm move web h9", "this pool has alpha, beta, gamma");
        says(2, "vm stop web nobody", "There is no VM 'nobody'");
        says(2, "ha maybe", "ha on|off");
        says(2, "ha tolerate many", "from 0 to 63");
        says(2, "confirm-dead beta soon", "not the number of an incarnation");
        says(2, "vm remove wab", "the most similar name is web.");
        says(2, "host set alpha beta rack=a1", "takes one host");
        says(0, "vm migrate web beta", "web is already on beta.");
        says(0, "vm add a memory=64 MB order=3", "a was added");
        says(0, "vm add a 64MB order=3", "a was added");
        says(1, "vm restart a", "To start it: liveset vm start a");
        says(
                0,
                "vm start a web gamma",
                "assigned to beta. If it is running there, migrate it: liveset vm migrate web gamma");
        says(0, "vm set a web hosts=gamma", "The settings of web were changed. It stays on beta until");
        says(0, "rebalance", "each of these VMs would be shut down and started again");
        says(1, "vm migrate web alpha", "liveset vm set web hosts=gamma,alpha");
        says(0, "vm set web hosts=beta", "The settings of web were changed.");
        String refusal = says(1, "host maintenance beta", "web");
        assertFalse(refusal.contains("host on"), refusal);
        says(0, "host on beta", "beta is already online.");
        says(0, "vm set a web hosts=all", "The settings of a were changed.");
        says(0, "vm restart web --wait", "web is running on beta.");
        says(0, "vm show a web --json", "\"order\":\"3\"");
        says(1, "vm remove a", "liveset vm stop a");
        says(0, "vm stop a --wait", "a is stopped.");
        says(0, "vm remove a", "a was removed");
        says(0, "rebalance --apply", "The pool is balanced");
    }

    private void setPlacementRules() throws Exception {
        List<String> page = Files.readAllLines(PAGE);
        String section = String.join(" ", page.subList(page.indexOf("## Placement"), page.indexOf("## Start groups")));
        Path pool = directory.resolve("pool");
        order(pool, "alpha", "vm add db1 64 MiB");
        for (String words : spans(section)) {
            if (words.startsWith("liveset ")) {
                order(pool, "alpha", words.substring("liveset ".length()));
            }
        }
        await("liveset vm export --state-dir alpha", text -> text.contains("tolerate-rack=yes"));
        order(pool, "alpha", "ha tolerate-rack no");
        order(pool, "alpha", "vm remove db1");
    }

    private void followTheManualOfXe() {
        String pool = says(0, "xe pool-list --minimal", "");
        String beta = says(0, "xe host-list name-label=beta --minimal", "-");
        String web = says(0, "xe vm-list resident-on=" + beta + " is-control-domain=false --minimal", "-");
        says(0, "xe pool-param-set uuid=" + pool + " ha-reboot-vm-on-internal-shutdown=false", "halted-stay-down=yes");
        says(2, "xe pool-param-set other-config:default_ha_timeout=5", "from 10 to 3600 s");
        says(2, "xe vm-param-set uuid=" + web + " VCPUs-max=1", "cannot be set");
        says(0, "xe vm-param-get uuid=" + web + " param-name=ha-restart-priority", "restart");
        says(0, "xe host-disable uuid=" + beta, "Its own VMs keep running.");
        says(0, "xe diagnostic-vm-status uuid=" + web, "beta");
        says(0, "xe host-enable uuid=" + beta, "beta takes VMs again.");
    }

    /** A stand-in for systemctl records the orders, and says that beta is this machine's unit. */
    private void rebootAsWithXe() throws Exception {
        shell.program("systemctl", "#!/bin/sh\n[ $1 = show ] && echo MainPID=$(cat beta.pid) || echo $1 >>power\n");
        String beta = " host=beta --reach 'ssh {host}'";
        refused("xe host-reboot", "was not started by the systemd unit");
        refused("xe host-reboot" + beta, "beta is not disabled");
        says(0, "xe host-disable host=beta", "");
        refused("xe host-shutdown" + beta, "beta still runs web");
        says(0, "vm set web hosts=beta", "");
        says(0, "xe host-get-vms-which-prevent-evacuation uuid=beta", "web: no other host");
        says(0, "vm set web hosts=all", "");
        says(0, "xe host-evacuate host=beta", "");
        says(0, "xe task-list", "");
        shell.done("cd pool && liveset xe host-reboot --state-dir alpha" + beta);
        shell.done("cd pool && liveset xe host-shutdown --state-dir beta");
        assertEquals(List.of("reboot", "poweroff"), Files.readAllLines(directory.resolve("pool/power")));

        shell.done("cd pool && kill -9 $(cat beta.pid)");
        shell.done("cd pool; liveset host --config beta.conf >>beta.log 2>&1 & echo $! >beta.pid");
        await("liveset xe host-param-get uuid=beta param-name=enabled --state-dir alpha", "true\n"::equals);
        order(directory.resolve("pool"), "alpha", "vm migrate web beta");
    }

    private void refused(String words, String why) throws Exception {
        Answer answer = shell.type("cd pool && liveset " + words + " --state-dir alpha");
        assertTrue(answer.code() != 0 && answer.text().contains(why), () -> words + ": " + answer.text());
    }

    /** Shuts down all hosts at once, so that each moves its VMs to hosts that are also leaving. */
    private void shutDownAndRestartThePool() throws Exception {
        Path pool = directory.resolve("pool");
        order(pool, "alpha", "vm add idle 64 MiB");
        order(pool, "alpha", "vm add mail 64 MiB");
        order(pool, "alpha", "vm set mail protection=none order=1");
        order(pool, "alpha", "vm start mail gamma");
        order(pool, "alpha", "vm start idle");
        order(pool, "alpha", "pool off");
        order(pool, "beta", "vm stop idle");
        await(
                "liveset vm list --state-dir alpha",
                text -> text.matches("(?s).*web +stopped.*idle +stopped.*mail +stopped.*"));
        await("liveset status --state-dir alpha", text -> text.contains("2 VMs were shut down with the pool"));
        shell.done("cd pool && liveset pool on --state-dir gamma");
        await(
                "liveset vm list --state-dir alpha",
                text -> text.matches("(?s).*web +running +beta.*idle +stopped.*mail +running +gamma.*"));
        order(pool, "alpha", "vm migrate mail alpha");

        shell.done(
                "cd pool && echo alpha beta gamma | xargs -n 1 -P 3 timeout 120 liveset host off --for-reboot --state-dir");
        for (String host : List.of("alpha", "beta", "gamma")) {
            order(pool, host, "host on");
        }
        await("liveset status --state-dir alpha", text -> text.contains("3 of 3 hosts online"));
        String morning = await(
                "liveset vm list --state-dir alpha",
                text -> text.matches("(?s).*web +running.*idle +stopped.*mail +running.*"));
        order(pool, "alpha", "vm stop mail");
        order(pool, "alpha", "vm remove mail");
        if (!morning.matches("(?s).*web +running +beta.*")) {
            order(pool, "alpha", "vm migrate web beta");
        }
    }

    /** Runs the tables of everyday tasks from top to bottom, both the xe commands and the liveset commands. */
    private void runEverydayTasks() throws Exception {
        List<String> page = Files.readAllLines(PAGE);
        Path pool = directory.resolve("pool");
        order(pool, "alpha", "vm add db2 64 MiB");
        order(pool, "alpha", "vm add db1 64 MiB");
        String vm = shell.type("cd pool && liveset vm export --state-dir alpha")
                .text()
                .replaceFirst("(?s).*\n(\\S+) [^\n]*name=db1\n.*", "$1");
        int typed = 0;
        for (String row : page.subList(page.indexOf("## Everyday tasks"), page.indexOf("## Change the pool key"))) {
            List<String> cells = List.of(row.split("\\|", -1));
            if (cells.size() < 6 || cells.get(1).isBlank()) {
                continue;
            }
            String where = cells.get(2).matches(".*host (maintenance|on) beta.*") ? "beta" : "alpha";
            for (String words : spans(cells.get(3))) {
                if (XeCommand.knows(words.split(" ", -1)[0])
                        && !CHANGES_THE_POOL.matcher(words).matches()) {
                    String id = words.startsWith("host") ? "beta" : vm;
                    order(pool, where, "xe " + words.replace("uuid=…", "uuid=" + id));
                    typed++;
                }
            }
            for (String words : spans(cells.get(2))) {
                if (words.startsWith("liveset ")
                        && !words.matches("liveset (vm (un)?protect|pool join) .*") // These need libvirt; see SetupIT.
                        && !CHANGES_THE_POOL.matcher(words).matches()) {
                    order(pool, where, words.substring("liveset ".length()));
                    typed++;
                }
            }
        }
        assertTrue(typed > 40, "only " + typed + " commands of the table were found");
        await("liveset status --state-dir beta", text -> text.contains("3 of 3 hosts online"));
        order(pool, "alpha", "vm remove db2");
        order(pool, "alpha", "vm add big 900 GiB");
        CommandRun tooLarge = new CommandRun();
        String alpha = pool.resolve("alpha").toString();
        CommandRun unwaited = new CommandRun();
        assertEquals(0, unwaited.run("vm", "start", "big", "--state-dir", alpha));
        assertTrue(unwaited.out.toString().contains("no host has room for it"), unwaited.out::toString);
        assertEquals(1, tooLarge.run("vm", "start", "big", "--wait", "--state-dir", alpha));
        assertTrue(
                tooLarge.err.toString().contains("no host has room for it; the best candidate needs"),
                tooLarge.err::toString);
        order(pool, "alpha", "vm stop big");
        order(pool, "alpha", "vm remove big");
        order(pool, "alpha", "ha tolerate 0");
    }

    private static List<String> spans(String cell) {
        return Pattern.compile("`([^`]+)`")
                .matcher(cell)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Runs a command in this JVM, because starting a process for each table row would be slow. */
    private static void order(Path pool, String host, String text) throws Exception {
        String words = text.replace("4 GiB", "64 MiB");
        Path list = pool.resolve("vms.txt");
        List<String> all = new ArrayList<>(List.of(words.replace(" > vms.txt", "")
                .replace("vms.txt", list.toString())
                .split(" ", -1)));
        if (words.matches("vm (start|stop|restart|migrate) .*")) {
            all.add("--wait");
        }
        all.add("--state-dir");
        all.add(pool.resolve(host).toString());
        for (int attempt = 0; ; attempt++) {
            CommandRun tool = new CommandRun();
            int code = tool.run(all.toArray(String[]::new));
            String said = tool.out.toString() + tool.err;
            if (words.endsWith("> vms.txt")) {
                Files.writeString(list, tool.out.toString());
            }
            boolean isOffInTruth = words.contains("confirm-dead") || words.contains("declare-dead");
            if (isOffInTruth ? said.contains("so it is not off") : code == 0) {
                return;
            }
            // The pool briefly rejects commands after a host has left or joined.
            if (attempt > 20) {
                throw new AssertionError(host + ": liveset " + words + "\n" + said);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }

    @Test
    void shouldInstallWhatTheUnitStarts() throws Exception {
        shell.done("liveset install --root machine");
        Path machine = directory.resolve("machine");
        assertTrue(Files.isExecutable(machine.resolve("usr/local/bin/liveset")));
        String unit = Files.readString(machine.resolve("etc/systemd/system/liveset.service"));
        String jar = unit.replaceFirst("(?s).*ExecStart=[^\n]* -jar /(\\S+) host --config /etc/liveset.conf\n.*", "$1");
        shell.done("java -jar machine/" + jar + " --version");
        assertEquals(HostFile.EXAMPLE, Files.readString(machine.resolve("etc/liveset.conf")));

        Files.writeString(machine.resolve("etc/liveset.conf"), "mine");
        shell.done("liveset install --root machine");
        assertEquals("mine", Files.readString(machine.resolve("etc/liveset.conf")));
    }

    private String await(String question, Predicate<String> fits) throws Exception {
        return shell.await("cd pool && " + question, fits);
    }
}
