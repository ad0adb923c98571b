/**
 * The statefile's regions as recovery sees them. {@link RegionCache} reads those of other hosts, and {@link OwnTable}
 * writes this host's pool table.
 */
package dev.liveset.recovery.regions;
