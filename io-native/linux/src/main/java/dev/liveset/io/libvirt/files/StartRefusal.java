package dev.liveset.io.libvirt.files;

import java.io.IOException;

/**
 * Why the pool does not start a VM on this host. Other hosts learn only the first 150 bytes or so of a long reason, so the
 * remedy comes before the details, which have names and paths.
 */
public final class StartRefusal extends IOException {
    private static final long serialVersionUID = 1L;

    public StartRefusal(String summary, String remedy, String details) {
        super(summary + ". " + remedy + ". Details: " + details);
    }
}
