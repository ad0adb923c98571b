package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A second share hangs on h1, like a {@code hard} NFS mount whose server is dead. */
@Tag("release")
class HangingShareIT extends OperatorStory {
    @Test
    void shouldNameTheShareAndGoOnGuardingAndStartingTheOtherVms() throws Exception {
        Path isos = pair.addShare("isos");
        pair.type(
                "h2",
                "truncate -s 1M isos/setup isos/data isos/base && ln -s ../isos/data images/link && qemu-img create -f qcow2 -F raw -b "
                        + isos + "/base images/top");
        Map<String, String> users = Map.of(
                "medium",
                drive("cdrom", isos + "/setup", "hdc"),
                "linked",
                drive("disk", pair.images() + "/link", "vdb"),
                "based",
                drive("disk", pair.images() + "/top", "vdb").replace("raw", "qcow2"));
        // The machine sees only its own processes.
        String server = pair.type("h1", "pgrep -f '^bindfs.*isos$'").strip();
        pair.type("h1", "mkdir images/nested && mount --bind isos images/nested && kill -STOP " + server);
        for (String vm : users.keySet()) {
            define("h2", vm, users.get(vm));
            pair.type("h2", "liveset vm protect " + vm);
            awaitRuledOut(vm, "h1"::equals);
        }
        String named = "the share " + isos + " does not answer";
        assertHas(pair.ask("h1", "status").text(), named);
        assertHas(doctor("h1", "medium:"), named);
        pair.type("h1", "mkdir moved && sed 's|^domains *=.*|domains = " + isos + "|' h1.conf >moved/h1.conf");
        assertHas(pair.attempt("h1", "(cd moved && liveset doctor --here)"), "cannot be read, because " + named);

        pair.type("h2", "truncate -s 1M images/beside");
        define("h2", "db", drive("disk", pair.images() + "/beside", "vdb"));
        pair.type("h2", "liveset vm protect db");
        for (String vm : List.of("db", "medium")) {
            start(vm, "h2");
            Path copy = Files.writeString(
                    directory.resolve("copy.xml"), WitnessGuest.definition("copy", "", disk(vm), log(vm)));
            assertHas(pair.attempt("h1", "virsh create " + copy), "a disk of " + vm);
            stop(vm);
        }
        start("db", "h1");

        pair.type("h1", "kill -CONT " + server);
        start("medium", "h1");
        await("the problem has ended", () -> !pair.ask("h1", "status").text().contains(named));
    }
}
