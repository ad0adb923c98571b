package dev.liveset.recovery;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * A VM as its hypervisor defines it now; see {@link Hypervisor#inspect}.
 *
 * @param name the VM's name, or empty if unknown
 * @param memoryMib the memory that the VM uses now or needs at its next start, whichever is more; 0 if unknown
 * @param obstacle why this host could not start the VM, worded to follow a colon; empty if it could
 */
@NullMarked
public record VmDefinition(String name, long memoryMib, String obstacle) {
    public VmDefinition {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(obstacle, "obstacle");
    }
}
