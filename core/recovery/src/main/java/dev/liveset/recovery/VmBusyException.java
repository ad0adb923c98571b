package dev.liveset.recovery;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Thrown by {@link Hypervisor#move} if something that ends by itself, such as a backup, keeps the VM from migrating. A
 * maintenance then waits and tries again, even if it is allowed to shut the VM down.
 */
@NullMarked
public final class VmBusyException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, with what the VM is busy with, such as "a backup is running". */
    public VmBusyException(String why) {
        super("the VM is busy for now: " + why);
    }
}
