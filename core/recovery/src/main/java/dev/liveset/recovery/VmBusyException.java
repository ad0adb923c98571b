package dev.liveset.recovery;

import dev.liveset.Internal;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link Hypervisor#move} if something that ends by itself, such as a backup, keeps the VM from migrating. A
 * maintenance then waits and tries again, even if it is allowed to shut the VM down.
 */
@NullMarked
public final class VmBusyException extends IOException {
    private static final long serialVersionUID = 1L;

    /** The master sees only the message, so these words are protocol. */
    private static final String MARKER = "the VM is busy for now: ";

    /** Creates the exception, with what the VM is busy with, such as "a backup is running". */
    public VmBusyException(String why) {
        super(MARKER + why);
    }

    /**
     * Returns whether a host has refused a migration because of this exception.
     *
     * @hidden
     */
    @Internal
    public static boolean explains(@Nullable Answer answer) {
        return answer != null && answer.words().contains(MARKER);
    }
}
