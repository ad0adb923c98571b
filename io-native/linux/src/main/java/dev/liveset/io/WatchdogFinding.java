package dev.liveset.io;

import org.jspecify.annotations.NullMarked;

/**
 * A problem found with a watchdog.
 *
 * @param doubt the kind of problem
 * @param sentence a message for the operator: what was found and what to do about it
 */
@NullMarked
public record WatchdogFinding(WatchdogDoubt doubt, String sentence) {}
