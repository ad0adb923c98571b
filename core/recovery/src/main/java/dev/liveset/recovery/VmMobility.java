package dev.liveset.recovery;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * What keeps a running VM from migrating; see {@link Hypervisor#inspectMove}. Both texts are worded to follow a colon.
 * The pool stores about 60 bytes of the first, and 120 of the second.
 *
 * @param busyWith what will end by itself, such as "a backup is running"; empty for nothing. A maintenance does not shut
 *     the VM down meanwhile.
 * @param obstacle why every live migration would fail, such as "it has a host device"; empty unless that is certain. If
 *     the VM's {@link OnMaintenance} allows a shutdown, a maintenance then tries no migration first.
 */
@NullMarked
public record VmMobility(String busyWith, String obstacle) {
    /** Nothing is known to keep the VM from migrating. */
    public static final VmMobility FREE = new VmMobility("", "");

    public VmMobility {
        Objects.requireNonNull(busyWith, "busyWith");
        Objects.requireNonNull(obstacle, "obstacle");
    }
}
