/**
 * A deterministic simulator that runs a whole pool in one thread, in virtual time, from one seed. It runs the real
 * agent and codec over a simulated network, disk, watchdog, hypervisor and clocks, and checks invariants after every
 * step. Use it to test a configuration before you deploy it. Start with {@link dev.liveset.sim.Simulation}, or
 * with {@link dev.liveset.sim.TestPool} to test your own code;
 * <a href="{@docRoot}/manual/SIMULATING.html">SIMULATING</a> is the guide.
 *
 * <p>This package is the API. Its internal subpackages are {@code parts} (time, randomness, disk, network),
 * {@code world} (the machines), {@code faults} (what can go wrong), {@code checkers} (the invariants),
 * {@code stories} (the course of a run) and {@code pairs} (the matrix of ordinary life).
 * Each depends only on those listed before it. {@code runs} plays scenarios with them.
 */
package dev.liveset.sim;
