package dev.liveset.recovery;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * A VM as its hypervisor defines it now; see {@link Hypervisor#inspect}.
 *
 * @param name the VM's name, or empty if unknown
 * @param memoryMib the memory that the VM uses now or needs at its next start, whichever is more; 0 if unknown
 * @param obstacle why this host could not start the VM, worded to follow a colon; empty if it could
 * @param uplinks for each network of the VM that has an uplink on this host, whether that works now. A network's name
 *     must be the same on all hosts. Report each drop as it is, because the pool ignores a short one. The pool then raises
 *     an alert, avoids this host for the VM, and migrates the VM away.
 */
@NullMarked
public record VmDefinition(String name, long memoryMib, String obstacle, Map<String, Boolean> uplinks) {
    /** Creates the definition of a VM whose networks are not watched. */
    public VmDefinition(String name, long memoryMib, String obstacle) {
        this(name, memoryMib, obstacle, Map.of());
    }

    public VmDefinition {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(obstacle, "obstacle");
        uplinks = Map.copyOf(uplinks);
    }
}
