package dev.liveset.recovery;

import dev.liveset.answers.Refusal;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@link Hypervisor#start} when a start has definitely failed: the VM is not running and will not come up
 * later. Liveset then retries or assigns the VM to another host. After any other exception, Liveset assumes that the VM
 * may be running until a stop succeeds.
 */
@NullMarked
public final class VmNotStartedException extends IOException {
    private static final long serialVersionUID = 1;

    /** What QEMU and virtlockd say about a lock that another process holds. */
    private static final Pattern LOCK_MESSAGE = Pattern.compile(
            "Failed to get (shared )?\"[a-z ]+\" lock|Failed to lock byte [0-9]+(?![0-9:])|Is another process using the image"
                    + "|Lockspace resource '[^']*' is locked");

    /** Whether this exception or its cause comes from {@link #diskLocked}. */
    private boolean locked;

    /** Creates the exception with a message for the operator. */
    public VmNotStartedException(String reason) {
        super(reason);
    }

    public VmNotStartedException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
        locked = cause instanceof VmNotStartedException inner && inner.locked;
    }

    /**
     * Returns the exception for a start that failed only because a disk is still locked, for example by a dead host
     * whose NFS lease has not expired. Liveset retries such a start on the same host for as long as the lock lasts.
     */
    public static VmNotStartedException diskLocked(String detail) {
        VmNotStartedException failure = new VmNotStartedException("a disk is locked: " + detail);
        failure.locked = true;
        return failure;
    }

    /**
     * Returns the exception for a start that is refused because the VM's data may be outdated, as after a restore. The
     * command then has {@link dev.liveset.Reason#OUTDATED_DATA}. Do not throw it if {@link VmRecord#startsAnyway} is true.
     *
     * @param summary a few words, such as "its disks may be an old copy"; with more than 100 bytes, the reason may be lost
     * @param details what was found; other hosts may get only the beginning of it
     */
    public static VmNotStartedException outdatedData(String summary, String details) {
        return new VmNotStartedException(Refusal.OUTDATED_DATA.of(summary).sentence() + ". Details: " + details);
    }

    /** Returns whether this comes from {@link #diskLocked}, or quotes a lock error from QEMU or virtlockd. */
    public boolean isDiskLocked() {
        return locked
                || getMessage() != null && LOCK_MESSAGE.matcher(getMessage()).find();
    }

    /** Wraps the cause of a failed start. Call this only after making sure that the VM is not running. */
    public static VmNotStartedException because(IOException cause) {
        return cause instanceof VmNotStartedException certain
                ? certain
                : new VmNotStartedException(cause.getMessage(), cause);
    }
}
