package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows "Returning to a snapshot" of TROUBLESHOOTING with real guests, two of which have left the pool since. One is
 * shut down as the guide says. The other is overlooked, and runs on another host than the snapshot has.
 */
@Tag("release")
class SnapshotIT extends OperatorStory {
    @ParameterizedTest(name = "with the definitions: {0}")
    @ValueSource(booleans = {false, true})
    void shouldTakeOutTheVmsThatASnapshotHasBroughtBack(boolean withDefinitions) throws Exception {
        String stays = "stays-" + withDefinitions;
        String halted = "halted-" + withDefinitions;
        String moved = "moved-" + withDefinitions;
        for (String vm : new String[] {stays, halted, moved}) {
            protect(vm);
        }
        pair.type("h1", "cp statefile snapshot");
        pair.copySharedFiles("h1", "snapshot.domains");
        pair.type("h1", "liveset vm unprotect %1$s && virsh destroy %1$s".formatted(halted));
        order("--wait vm migrate " + moved + " h2");
        pair.type("h2", "liveset vm unprotect " + moved);

        returnToTheSnapshot(withDefinitions);

        DaemonPair.await(
                "the pool tries to start " + halted,
                () -> order("why " + halted).contains("failed to start"));
        assertCountsOn(stays);
        pair.type("h1", "liveset vm stop --wait %1$s && liveset vm unprotect %1$s".formatted(halted));
        pair.type("h2", "liveset vm unprotect " + moved);
        String list = order("vm list");
        assertFalse(list.contains(halted) || list.contains(moved), list);
        pair.type("h1", "virsh start " + halted);
        assertCountsOn(halted);
        assertCountsOn(moved);

        stop(stays);
        pair.type("h1", "virsh destroy " + halted);
        pair.type("h2", "virsh destroy " + moved);
    }

    private void returnToTheSnapshot(boolean withDefinitions) throws Exception {
        pair.type("h1", "liveset pool off");
        for (String host : hosts()) {
            pair.endDaemon(host, "TERM");
        }
        pair.type("h1", "cp snapshot statefile && rm h1.state/high-water h2.state/high-water");
        if (withDefinitions) {
            pair.type("h1", "find domains -mindepth 1 -delete && cp -aT snapshot.domains domains");
        }
        for (String host : hosts()) {
            pair.startDaemon(host);
        }
        pair.awaitWhole();
    }
}
