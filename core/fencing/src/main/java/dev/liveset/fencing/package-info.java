/**
 * Fencing: making sure that a failed host has stopped before its VMs start elsewhere. A host fences itself with a
 * {@link dev.liveset.fencing.Watchdog}, an optional {@link dev.liveset.fencing.PowerFencer} speeds up failover, and a
 * {@link dev.liveset.fencing.Verdict} explains each decision.
 */
package dev.liveset.fencing;
