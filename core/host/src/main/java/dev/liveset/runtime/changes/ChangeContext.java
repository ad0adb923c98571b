package dev.liveset.runtime.changes;

import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.BoundedLog;
import java.util.function.LongSupplier;

/**
 * What the classes of a configuration change share.
 *
 * @param wallClock milliseconds since 1970
 * @param notes what the agent last did, readable from any thread
 */
public record ChangeContext(LongSupplier wallClock, BoundedLog log, ResumeNotes notes) {}
