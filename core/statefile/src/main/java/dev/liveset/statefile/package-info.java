/**
 * The statefile: a small shared disk on which each host regularly writes its own section to show that it is alive.
 * Implement {@link dev.liveset.statefile.StatefileVdi} to keep it on a new kind of storage.
 */
package dev.liveset.statefile;
