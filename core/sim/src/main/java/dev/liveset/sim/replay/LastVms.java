package dev.liveset.sim.replay;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The last lists of VMs and of claims that were read from one file, to which the next changes refer. */
public final class LastVms {
    final Map<Integer, List<Object>> bySeries = new HashMap<>();
}
