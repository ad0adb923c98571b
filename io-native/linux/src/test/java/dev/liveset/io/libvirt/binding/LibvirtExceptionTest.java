package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LibvirtExceptionTest {
    private static String refusal(String hook, String said) {
        return "Hook script execution failed: internal error: Child process (LC_ALL=C PATH=/usr/bin /etc/libvirt/hooks/"
                + hook + " web migrate begin -) unexpected exit status 1" + said;
    }

    @Test
    void shouldGiveTheReasonOfAHookWithoutItsCommandLine() {
        assertEquals(
                "Liveset refuses this. Mount it.",
                LibvirtException.withoutHookCommand(refusal("qemu.d/liveset", ": Liveset refuses this.\nMount it.\n")));
        assertEquals("the hook qemu says: no GPU", LibvirtException.withoutHookCommand(refusal("qemu", ": no GPU")));
        assertEquals(refusal("qemu", ""), LibvirtException.withoutHookCommand(refusal("qemu", "")));
    }
}
