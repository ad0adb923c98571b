/**
 * The basic values that all other packages use: host and VM ids, sets of hosts, timings and the pool's configuration.
 * Start with {@link dev.liveset.PoolConfig} and {@link dev.liveset.TimingPresets}. To run a host, see
 * {@code Member} in the package {@code dev.liveset.member}, and
 * <a href="{@docRoot}/manual/EMBEDDING.html">EMBEDDING</a>.
 */
package dev.liveset;
