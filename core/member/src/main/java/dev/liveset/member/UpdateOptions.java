package dev.liveset.member;

import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** What the caller has chosen for a {@link RollingUpdate}, which documents the fields. */
final class UpdateOptions {
    List<UUID> hosts = List.of();
    int nameHash;
    boolean anyway;
    boolean force;
    boolean reboots = true;
    boolean stopsOtherGuests;
    Consumer<UpdatePlan> onPlan = plan -> {};
    Consumer<UpdateProgress> onProgress = progress -> {};

    /** An update that reboots must not skip the hosts that one without reboots has done. */
    int nameInNote() {
        return reboots ? nameHash : ~nameHash;
    }
}
