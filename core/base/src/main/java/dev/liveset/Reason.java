package dev.liveset;

import org.jspecify.annotations.NullMarked;

/**
 * Why a call was not carried out, or what its result warns of. Branch on this, and show the sentence to people. Later
 * releases may add reasons, at the end.
 */
@NullMarked
public enum Reason {
    /** The call was carried out. */
    NONE,
    /** The pool is handling a failure or other commands. The same call may succeed in a moment. */
    BUSY,
    /** The pool has no such VM. */
    NO_SUCH_VM,
    /** The pool has no such host. */
    NO_SUCH_HOST,
    /** The state or the settings of a VM, a host or the pool do not allow the call. */
    WRONG_STATE,
    /** No host that may take the VM has room for it, or the statefile is full. */
    NO_ROOM,
    /** The pool would tolerate fewer failures than its target. */
    BREAKS_FAILOVER_PLAN,
    /** Anything else, such as an invalid value or an error of the hypervisor. */
    OTHER,
    /** A client got no answer from any of its hosts. A result of {@code UNKNOWN} may still take effect. */
    UNREACHABLE,
    /** The VM's data may be outdated, as after a restore from a backup. Repair that, or start the VM anyway. */
    OUTDATED_DATA,
    /** A warning: the guest has lost its power, instead of shutting down. */
    POWER_CUT,
    /** A warning: the source of a migration has failed, so the guest may have been restarted. */
    SOURCE_FAILED,
    /** A warning: the host is back, but some of its VMs stay on other hosts, or stay down. */
    VMS_NOT_BACK,
    /** A warning: a restore has given the pool another failure target or HA setting than the export has. */
    SETTING_NOT_RESTORED,
    /** A warning: a restore has several VMs of one name, so commands need their ids. */
    NAMES_NOT_UNIQUE
}
