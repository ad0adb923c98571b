package dev.liveset.io.libvirt;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** A kind of reason against protecting a domain. An operator can accept each kind by itself; see {@link DomainAdoption}. */
@NullMarked
public enum Objection {
    /** A disk or directory is local. If that is accepted, the VM uses this host's own files when it starts here. */
    LOCAL_DISK,
    /** An ISO file is local. */
    LOCAL_ISO,
    /** The TPM state or the UEFI variables are missing, so libvirt would make blank ones. */
    BLANK_FIRMWARE,
    /** Another protected VM has one of the disks. The pool never runs both at once. */
    DISK_IN_USE,
    /** The VM last ran on another host, so this host's definition may be outdated. */
    OLD_DEFINITION,
    /** This host fails the start check for any other reason. */
    START_CHECK,
    /** A network ends at this host, as libvirt's NAT, routed and isolated networks do. */
    LOCAL_NETWORK;

    /** Returns the name that messages and the command line use, such as {@code local-disk}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
