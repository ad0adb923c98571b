package dev.liveset.agent.fate;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RegionKind;

/** What this package needs from the rest of the agent. */
public interface FateActions {
    /** The number of VMs that the statefile has room for, or 0 if that is unknown. */
    int diskVms();

    /** Whether recovery has ever read a region or written a manifest. */
    boolean usesRegions();

    /** Whether this host is leaving with its VMs running. */
    boolean suspends();

    /** Names the host's newest incarnation if its watchdog has reset it, or else 0. */
    void onReset(int host, long incarnation);

    /** Writes a manifest on behalf of a recovery that writes none. */
    void writeArming(Manifest manifest);

    void requestRead(int host, RegionKind kind);

    void answer(long commandId, CommandResult result);
}
