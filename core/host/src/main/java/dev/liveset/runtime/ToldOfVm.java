package dev.liveset.runtime;

import org.jspecify.annotations.NullMarked;

/**
 * An event in a VM's history, as returned by {@link LivesetHost#why(dev.liveset.VmId)}.
 *
 * @param wallClockMillis the time of the event on this host's clock, in milliseconds since the epoch
 * @param sentence a message for the operator; for a failed hypervisor call, it includes the hypervisor's error message
 */
@NullMarked
public record ToldOfVm(long wallClockMillis, String sentence) {}
