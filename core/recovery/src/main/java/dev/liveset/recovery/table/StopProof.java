package dev.liveset.recovery.table;

import java.util.List;

/**
 * Whether the VMs of a host outside the liveset have stopped; see <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>,
 * <i>Proof that a host has stopped</i>.
 */
public enum StopProof {
    /** An operator has confirmed that the host is off. */
    CONFIRMED_OFF,
    /** The host was armed, and its watchdog has reset it. */
    FENCED,
    /** The host was armed, but the wait for its watchdog is not over. */
    AWAITED,
    /** The host is not armed and accepts no more VMs. Only those in its manifest may be running. */
    LEFT,
    /** The host is not armed, and may also use a permit that it has not answered. */
    UNARMED,
    /** The host's last manifest has not been read. */
    UNKNOWN,
    /** The host is not armed, but ran no VMs, and its silence has outlasted any mastership. */
    WITHOUT_VMS;

    /** Judges a host that is not confirmed off by its last manifest, and by whether its watchdog must have fired. */
    public static StopProof of(Manifest last, boolean isWaitOver) {
        if (last.armed()) {
            return isWaitOver ? FENCED : AWAITED;
        }
        return last.mayClaim() ? UNARMED : LEFT;
    }

    /** Returns whether a confirmation covers the host's incarnation. */
    public static boolean isConfirmed(List<ConfirmedDead> confirmed, int host, long incarnation) {
        for (int i = 0; i < confirmed.size(); i++) {
            if (confirmed.get(i).host() == host && confirmed.get(i).incarnation() >= incarnation) {
                return true;
            }
        }
        return false;
    }
}
