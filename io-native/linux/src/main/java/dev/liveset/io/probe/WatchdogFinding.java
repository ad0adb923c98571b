package dev.liveset.io.probe;

import dev.liveset.io.WatchdogDoubt;

/**
 * A problem found with a watchdog.
 *
 * @param doubt the kind of problem
 * @param sentence a message for the operator: what was found and what to do about it
 */
public record WatchdogFinding(WatchdogDoubt doubt, String sentence) {}
