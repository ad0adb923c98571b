/**
 * The basic values that all other packages use: host and VM ids, sets of hosts, timings and the pool's configuration.
 * Start with {@link dev.liveset.PoolConfig} and {@link dev.liveset.TimingPresets}. To run a host, see
 * {@code LivesetHost} in the package {@code dev.liveset.runtime}, and
 * <a href="{@docRoot}/manual/EMBEDDING.html">EMBEDDING</a>.
 */
package dev.liveset;
