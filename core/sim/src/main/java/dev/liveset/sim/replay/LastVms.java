package dev.liveset.sim.replay;

import java.util.List;

/** The VMs of the last pool table that was read from one file, to which the next table's changes refer. */
public final class LastVms {
    List<Object> records = List.of();
}
