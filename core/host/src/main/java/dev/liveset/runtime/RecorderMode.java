package dev.liveset.runtime;

import org.jspecify.annotations.NullMarked;

/** How much of its agent's input a host records; see {@link LivesetHost.Builder#recorder}. */
@NullMarked
public enum RecorderMode {
    /** The host records nothing, and starts no thread for it. */
    NOTHING,
    /** The host records all input, but replaces VM names and messages about VMs with pseudonyms. */
    WITHOUT_NAMES,
    /** The host records all input unchanged. */
    EVERYTHING
}
