package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.daemon.control.Reply;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipe of MIGRATION.md as it is written, with the lab's names, and then spoils its result. */
@Tag("release")
class TlsMigrationIT extends OperatorStory {
    /** The lab has no sshd, so this keeps the command and its input for the other machine. */
    private static final String SSH = "ssh() { cat >../$1.in; echo \"$2\" >../$1.sh; }; ";

    private List<String> steps;

    @BeforeAll
    void followTheRecipe() throws Exception {
        steps = Pattern.compile("(?m)(^ {4}.*\n)+")
                .matcher(Files.readString(Path.of("../core/docs/operate/MIGRATION.md")))
                .results()
                .map(block -> block.group().strip())
                .toList();
        assertEquals(3, steps.size());
        define("h1", "moved", "");
        // Without this ballast, a migration would be over before a story could look at it.
        pair.type(
                "h1",
                "head -c 12M /dev/urandom >images/ballast && virt-xml moved --edit --qemu-commandline="
                        + "\"-device loader,file=$PWD/images/ballast,addr=0x200000,force-raw=on\""
                        + " && liveset vm protect moved");
        start("moved", "h1");
        pair.type("h1", steps.get(0));
        for (String host : hosts()) {
            pair.type(host, "printf '127.0.0.1 h1\\n127.0.0.2 h2\\n' >>/etc/hosts");
            pair.type(host, steps.get(2).lines().findFirst().orElseThrow().replace("/etc/liveset", host));
            pair.endDaemon(host, "KILL");
            pair.startDaemon(host);
            pair.awaitWhole();
        }
    }

    @BeforeEach
    void renew() throws Exception {
        issue("qemu-ca", steps.get(1), hosts());
        order("--wait vm migrate moved h1");
    }

    private void issue(String authority, String step, List<String> hosts) throws Exception {
        pair.type("h1", SSH + "cd " + authority + "; " + step.replace("alpha beta", String.join(" ", hosts)));
        for (String host : hosts) {
            pair.type(host, "sh root@%1$s.sh <root@%1$s.in".formatted(host));
        }
    }

    @Test
    void shouldMigrateEncryptedAndInParallel() throws Exception {
        assertHas(pair.attempt("h1", "liveset doctor --here"), "The certificates for migrations are valid until");
        pair.type("h1", "virsh migrate-setspeed moved 1");
        order("vm migrate moved h2");
        String monitor = "virsh qemu-monitor-command moved --hmp info ";
        await("the memory flows", () -> pair.attempt("h1", monitor + "migrate").contains("status: active"));

        String state = pair.type("h1", monitor + "migrate_parameters; ss -Htn state established dport 49152");

        assertHas(state, "tls-creds: 'objlibvirt_migrate_tls0'");
        assertTrue(state.lines().filter(line -> line.contains(":49152")).count() >= 3, state);
        pair.attempt("h1", "virsh migrate-setspeed moved 1000");
        await("it has arrived", () -> order("vm list").matches("(?s).*moved +running[^\n]* h2.*"));
        order("--wait vm migrate moved h1");
        assertCountsOn("moved");
    }

    @Test
    void shouldNameTheFileThatEitherHostLacks() throws Exception {
        pair.type("h2", "rm -r /etc/pki/qemu");
        assertHas(failure(), "of h2): Unable to access credentials /etc/pki/qemu/ca-cert.pem");
        assertHas(doctor("h2", "TLS"), "/etc/pki/qemu/ca-cert.pem is missing");
        await("h2 has the problem", () -> pair.ask("h2", "status").text().contains("ca-cert.pem is missing"));

        renew();
        pair.type("h1", "rm /etc/pki/qemu/client-key.pem");
        assertHas(failure(), "/etc/pki/qemu/client-key.pem is missing");

        renew();
        order("--wait vm migrate moved h2");
        order("--wait vm migrate moved h1");
    }

    @Test
    void shouldSayThatACertificateHasExpired() throws Exception {
        for (String host : List.of("h2", "h1")) {
            renew();
            pair.type(
                    host,
                    "cd /etc/pki/qemu; openssl req -new -key server-key.pem -subj /CN=$(hostname) | openssl x509 -req -days -1"
                            + " -CA ca-cert.pem -CAkey $OLDPWD/qemu-ca/ca-key.pem | tee server-cert.pem >client-cert.pem");
            assertHas(failure(), "expired");
            assertHas(doctor(host, "TLS"), "server-cert.pem expired on");
        }
    }

    @Test
    void shouldRefuseAnotherNameOrAuthority() throws Exception {
        pair.type("h2", "cp qemu-ca/h1/* /etc/pki/qemu");
        assertHas(failure(), "does not match");
        assertHas(doctor("h2", "TLS"), "is not made out to h2");

        pair.type("h1", steps.get(0).replace("qemu-ca", "other-ca"));
        issue("other-ca", steps.get(1), List.of("h2"));
        assertHas(failure(), "known issuer");
    }

    @Test
    void shouldKeepTheGuestIfTheDestinationDiesOrTheMigrationIsAborted() throws Exception {
        for (String end : List.of("h2 kill -KILL $(cat /run/libvirt/qemu/moved.pid)", "h1 virsh domjobabort moved")) {
            pair.type("h1", "virsh migrate-setspeed moved 1");
            order("vm migrate moved h2");
            pair.type("h1", "until virsh domjobinfo moved | grep -q 'Data processed'; do sleep .02; done");
            pair.type(end.substring(0, 2), end.substring(3));
            await("it is over", () -> order("vm list").matches("(?s).*moved +running.*"));
            assertTrue(pair.machines.runs("h1", "moved"));
            pair.type("h1", "virsh migrate-setspeed moved 1000");
            assertCountsOn("moved");
        }
    }

    /** Returns why the guest cannot migrate. It must go on running. */
    private String failure() throws Exception {
        Reply reply = pair.ask("h1", "--wait vm migrate moved h2");
        assertNotEquals(0, reply.code(), reply::text);
        assertFalse(pair.machines.runs("h2", "moved"));
        assertCountsOn("moved");
        return reply.text();
    }
}
