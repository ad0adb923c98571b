package dev.liveset.member.update;

import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdatePlan;
import dev.liveset.member.UpdateProgress;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** What the caller has chosen for a {@link RollingUpdate}, which documents the fields. */
public final class UpdateOptions {
    public List<UUID> hosts = List.of();
    public int nameHash;
    public MaintenanceOptions maintenance = MaintenanceOptions.NONE;
    public boolean reboots = true;
    public boolean stopsOtherGuests;
    public boolean allowsRestarts;
    public Consumer<UpdatePlan> onPlan = plan -> {};
    public Consumer<UpdateProgress> onProgress = progress -> {};

    /** An update that reboots must not skip the hosts that one without reboots has done. */
    int nameInNote() {
        return reboots ? nameHash : ~nameHash;
    }
}
