/**
 * Changes the configuration of a running pool (EDITIONS.md). {@link ChangeRunner} acts for the agent, {@link DryRun}
 * checks that this host can run the next configuration, and {@link NewDisk} does the I/O that replaces a lost
 * statefile.
 */
package dev.liveset.runtime.changes;
