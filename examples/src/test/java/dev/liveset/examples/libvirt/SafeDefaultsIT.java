package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.daemon.support.OwnProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** What hosts with a hand-written file do unasked, even for a VM whose definition was saved by hand. */
@Tag("release")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SafeDefaultsIT extends OperatorStory {
    private static final Path JAR = Path.of("target/liveset.jar").toAbsolutePath();
    private static final String CONSOLE = "<graphics type='vnc' socket='/run/%s.vnc' passwd='s3same42'/>";

    private void save(String vm) throws Exception {
        pair.type("h1", "umask 022; virsh dumpxml %1$s >domains/$(virsh domuuid %1$s).xml".formatted(vm));
    }

    private void assertHasPassword(String vm, String host) throws Exception {
        assertHas(pair.type(host, "virsh dumpxml --security-info " + vm), "s3same42");
    }

    @Test
    @Order(1)
    void shouldKeepThePasswordOfARunningDomainAndTellItNobody() throws Exception {
        define("h1", "db", CONSOLE.formatted("db"));
        pair.type("h1", "virsh start db");
        save("db");
        order("vm add db");
        start("db", "h1");
        await(
                "it has its password",
                () -> Files.readString(shared("db", ".xml")).contains("s3same42"));
        save("db");
        await("it has it again", () -> Files.readString(shared("db", ".xml")).contains("s3same42"));
        assertHas(
                pair.attempt("h2", "virsh create domains/" + order("vm get db uuid") + ".xml"), "protected by Liveset");

        stop("db");
        start("db", "h2");

        assertHasPassword("db", "h2");
        assertEquals(
                "",
                pair.type(
                        "h2",
                        "find domains images/db/.liveset* /var/lib/libvirt/liveset* /run/libvirt/liveset"
                                + " /etc/libvirt/hooks -type f -perm /044 2>/dev/null; true"));
        stop("db");
    }

    @Test
    @Order(2)
    void shouldKeepThePasswordOfAStoppedDomainThatFirstStartsElsewhere() throws Exception {
        define("h1", "cold", CONSOLE.formatted("cold"));
        save("cold");
        order("vm add cold");
        order("--wait vm start cold h2");
        assertHasPassword("cold", "h2");
        assertCountsOn("cold");
        stop("cold");
    }

    @Test
    @Order(3)
    void shouldRuleOutAnotherHostsFileEvenIfAnEarlierReleaseHasPardonedIt() throws Exception {
        String local = "/var/lib/libvirt/data";
        for (String host : LibvirtPair.NAMES) {
            pair.type(host, "truncate -s 1M " + local);
        }
        define("h1", "mixed", drive("disk", local, "vdb"));
        pair.type("h1", "virsh start mixed");
        save("mixed");
        order("vm add mixed");
        order("--wait vm start mixed h1");
        await("its host has seen the disk", () -> Files.size(shared("mixed", ".holders")) > 0);
        awaitRuledOut("mixed", "h2"::equals);
        await("the pool alerts", () -> pair.ask("h2", "status").text().contains("no other host could start it"));

        Files.writeString(shared("mixed", ".holders"), "*\t" + local + "\n");
        await(
                "the pardon has gone",
                () -> !Files.readString(shared("mixed", ".holders")).contains("*"));
        awaitRuledOut("mixed", "h2"::equals);

        follow("h2", doctor("h2", "PROBLEM +mixed:"));
        stop("mixed");
        start("mixed", "h2");
        stop("mixed");
    }

    @Test
    @Order(4)
    void shouldOverruleOnlyTheObjectionsThatAreNamed() throws Exception {
        pair.type("h1", "cd /var/lib/libvirt && truncate -s 1M swap setup.iso");
        define(
                "h1",
                "picky",
                drive("disk", "/var/lib/libvirt/swap", "vdb") + drive("cdrom", "/var/lib/libvirt/setup.iso", "hdc"));

        String refusal = pair.attempt("h1", "liveset vm protect --anyway=local-disk picky");
        assertHas(refusal, "local-iso: no other host can reach the ISO file");
        assertHas(refusal, "use --anyway=local-disk,local-iso.");
        assertHas(pair.attempt("h1", "liveset vm protect --anyway=swap picky"), "--anyway");
        assertHas(pair.type("h1", "liveset vm protect --anyway=local-disk,local-iso picky"), "is protected");
        assertHas(pair.type("h1", "liveset vm protect --anyway picky order=2"), "is protected");
        assertHas(pair.type("h1", "liveset vm protect picky --anyway"), "is protected");
    }

    @Test
    @Order(5)
    void shouldProtectADomainByItsNameFromJava() throws Exception {
        define("h1", "named", CONSOLE.formatted("named"));
        define("h1", "tied", drive("disk", "/var/lib/libvirt/swap-2", "vdb"));
        pair.type("h1", "truncate -s 1M /var/lib/libvirt/swap-2 && virsh start named");
        Files.writeString(directory.resolve("Protect.java"), """
                import dev.liveset.io.libvirt.*;
                import java.nio.file.Path;

                class Protect {
                    public static void main(String[] args) throws Exception {
                        var libvirt = LibvirtHypervisor.builder(Path.of(args[0])).uri(args[1]);
                        try (var pool = dev.liveset.member.PoolClient.connect(Path.of("h1.state"))) {
                            DomainAdoption.protect(libvirt, pool, "named").orThrow();
                            DomainAdoption.protect(libvirt, pool, "named").orThrow();
                            System.out.println(DomainAdoption.protect(libvirt, pool, "tied").sentence());
                            DomainAdoption.protect(libvirt, pool, "tied", Objection.LOCAL_DISK).orThrow();
                        }
                    }
                }
                """);

        String said = pair.type(
                "h1",
                "%s -XX:TieredStopAtLevel=1 -cp %s Protect.java %s \"$LIBVIRT_DEFAULT_URI\""
                        .formatted(OwnProcess.java(), JAR, pair.machines.definitions()));

        assertHas(said, "local-disk: no other host can reach the disk");
        assertHas(Files.readString(shared("named", ".xml")), "s3same42");
        pair.type("h1", "virsh destroy named");
        await("it is restarted", () -> pair.machines.runs("h1", "named") || pair.machines.runs("h2", "named"));
        stop("named");
        start("tied", "h1");
        stop("tied");
    }

    @Test
    @Order(6)
    void shouldEndThePermitWithTheRunWhileTheDaemonIsDown() throws Exception {
        protect("moved");
        protect("reverted");
        pair.type("h1", "virsh snapshot-create-as reverted before");
        pair.endDaemon("h1", "KILL");

        pair.type(
                "h1",
                "virsh migrate moved --live --p2p %s --migrateuri %s"
                        .formatted(pair.machines.uri("h2"), pair.machines.memoryUri("h2")));
        assertHas(pair.attempt("h1", "virsh start moved"), "protected by Liveset");
        assertCountsOn("moved");

        String home = "rm -f /run/libvirt/liveset/*.home; ";
        pair.type(
                "h1",
                home + "virsh 'snapshot-revert reverted before --force; snapshot-revert reverted before --force'");
        pair.type("h1", "virsh destroy reverted && touch -d '6 seconds ago' /run/libvirt/liveset/*.running");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertHas(pair.attempt("h1", "virsh start reverted"), "protected by Liveset");
        }
    }
}
