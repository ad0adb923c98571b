package dev.liveset.io.libvirt.binding;

import static org.junit.jupiter.api.Assumptions.abort;

import dev.liveset.LivesetException;

/** Skips a test on a machine without libvirt's library, with the sentence that says what to install. */
public final class LibvirtLibrary {
    private LibvirtLibrary() {}

    public static void assume() {
        try {
            Libvirt.require();
        } catch (LivesetException e) {
            abort(e.getMessage());
        }
    }
}
