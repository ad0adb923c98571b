package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host whose directory of definitions is on a local file system cannot tell by itself what the others reach. */
@Tag("release")
class LocalDefinitionsIT extends OperatorStory {
    @Test
    void shouldProtectOnlyWhatAnotherHostCanStart() throws Exception {
        define("h1", "stray", "");
        pair.type("h1", "virsh start stray && mount -t tmpfs none domains && touch domains/left-over");
        assertRefused("stray");

        // Now h1 has the directory as its server does.
        pair.type("h1", "umount -l domains && umount -l domains");
        pair.type("h1", "truncate -s 1M /var/lib/libvirt/swap");
        define("h1", "local", drive("disk", "/var/lib/libvirt/swap", "vdb"));
        assertRefused("local");

        assertHas(pair.type("h1", "liveset vm protect --anyway=local-disk local"), "is protected");
        assertHas(pair.type("h1", "liveset vm protect stray"), "keeps running");
        assertCountsOn("stray");
    }

    private void assertRefused(String vm) throws Exception {
        assertHas(pair.attempt("h1", "liveset vm protect " + vm), "no other host could start it");
        assertFalse(order("vm list").contains(vm));
        pair.type("h1", "virsh dominfo " + vm);
    }
}
