package dev.liveset.runtime;

import org.jspecify.annotations.NullMarked;

/**
 * An event in a VM's history, as returned by {@link LivesetHost#why(dev.liveset.VmId)}.
 *
 * @param wallClockMillis the time of the event on this host's clock, in milliseconds since the epoch
 * @param sentence a message for the operator; for a failed hypervisor call, it includes the hypervisor's error message
 * @deprecated Use {@code dev.liveset.member.JournalEvent}, from {@code Member.journal().history(vm)}.
 */
@Deprecated(since = "0.3.0")
@NullMarked
public record ToldOfVm(long wallClockMillis, String sentence) {}
