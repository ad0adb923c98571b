package dev.liveset.failover;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A group of VMs that a restart plan starts at the same time.
 *
 * @param order the restart order of these VMs; a negative value marks the last wave
 * @param placements the VMs and their hosts: protected VMs first, then by descending memory
 * @param pauseAfter how long to wait before the next wave: the longest start delay of any VM in this wave
 */
@NullMarked
public record RestartWave(int order, List<Placement> placements, Duration pauseAfter) {
    public RestartWave {
        placements = List.copyOf(placements);
    }
}
