/** Plays whole runs of the simulator: scenarios and measurements. */
package dev.liveset.sim.runs;
