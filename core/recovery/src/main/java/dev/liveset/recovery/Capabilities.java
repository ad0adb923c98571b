package dev.liveset.recovery;

import dev.liveset.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * What the release that runs on a host can do, according to the host's manifest.
 *
 * @hidden
 */
@Internal
@NullMarked
public enum Capabilities {
    RELEASE_0_1,
    SINCE_0_2;

    public static Capabilities of(Manifest host) {
        return host.knowsAttributes() ? SINCE_0_2 : RELEASE_0_1;
    }

    /** Whether the host reads and preserves {@link Attributes}. */
    public boolean keepsAttributes() {
        return this != RELEASE_0_1;
    }

    /** Whether the host sets {@link Claim#arrived}. */
    public boolean reportsArrivals() {
        return this != RELEASE_0_1;
    }

    /** Whether the host obeys a {@link PoolIntent}, and as master accepts the commands that change it. */
    public boolean followsIntent() {
        return this != RELEASE_0_1;
    }

    /** Whether the host, as master, accepts an edit of single settings of a VM. */
    public boolean editsSettings() {
        return this != RELEASE_0_1;
    }

    /** Whether the host checks a VM's disks before it accepts the VM. */
    public boolean checksDisks() {
        return this != RELEASE_0_1;
    }
}
