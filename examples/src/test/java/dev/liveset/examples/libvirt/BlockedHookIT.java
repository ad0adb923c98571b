package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** libvirt finds the hook but may not execute it. A noexec mount stands in for an SELinux policy. */
@Tag("release")
class BlockedHookIT extends OperatorStory {
    private static final String HOOKS = "/etc/libvirt/hooks";
    private static final String HOOK = HOOKS + "/qemu.d/liveset";
    private static final String FORBID = "mount --bind -o noexec %1$s %1$s".formatted(HOOKS);
    private static final String RESTART_LIBVIRTD = "kill $(cat /run/libvirtd.pid)";

    @AfterEach
    void allowTheHookAgain() throws Exception {
        pair.attempt("h1", "umount -l " + HOOKS + "; rm -f " + HOOKS + "/qemu.d/other");
        assertFalse(installHook().contains("hook"));
    }

    @Test
    void shouldRemoveTheHookWhenLibvirtdReturnsUnderAStricterPolicyAndInstallItOnceAllowed() throws Exception {
        define("h1", "plain", "");
        protect("guarded");
        stop("guarded");

        pair.type("h1", FORBID + " && " + RESTART_LIBVIRTD);

        await("the hook is removed", () -> !hasHook()); // The journal may have the warning of another story.
        await("the journal says why", () -> order("--all why").contains("libvirt cannot run " + HOOK));
        pair.type("h1", "virsh start plain && virsh destroy plain");
        assertHas(doctor("h1", "hook"), "--install-hook");
        assertHas(installHook(), "would start no domain at all, so that file was removed");
        await("the daemon has given up too", () -> !hasHook());

        pair.type("h1", "umount -l " + HOOKS + " && " + RESTART_LIBVIRTD);

        await("the hook is back", this::hasHook);
        await("libvirtd answers", () -> pair.machines.virsh("h1", "list") != null);
        assertHas(pair.attempt("h1", "virsh start guarded"), "protected by Liveset");
        assertEquals(
                "",
                pair.type("h1", "virsh list --all --name | grep probe; ls /run/libvirt/liveset | grep probed; true"));
    }

    @Test
    void shouldStartThePoolsVmWhenThePolicyHasChangedUnderARunningLibvirtd() throws Exception {
        protect("late");
        stop("late");
        pair.type("h1", FORBID);

        start("late", "h1");

        assertFalse(hasHook());
        stop("late");

        pair.type("h1", "umount -l " + HOOKS);
        await("the hook is back without a restart", this::hasHook);
    }

    @Test
    void shouldKeepTheHookIfAnotherOneFails() throws Exception {
        pair.type("h1", "printf '#!/bin/sh\\nexit 1\\n' >%1$s && chmod +x %1$s".formatted(HOOKS + "/qemu.d/other"));

        assertFalse(installHook().contains("hook"));
        pair.type("h1", "test -x " + HOOK);
    }

    private String installHook() throws Exception {
        return pair.attempt("h1", "liveset doctor --here --install-hook");
    }

    private boolean hasHook() throws Exception {
        return pair.attempt("h1", "ls " + HOOKS + "/qemu.d").contains("liveset");
    }
}
