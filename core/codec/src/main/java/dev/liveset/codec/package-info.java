/**
 * The binary formats of the statefile and of heartbeats (see <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>), and
 * tools that work on a statefile. Use {@link dev.liveset.codec.StatefileFormat} to format one and
 * {@link dev.liveset.codec.PoolKeys} to sign the pool's data.
 *
 * <p>All input is treated as untrusted: it is bounds-checked, and invalid data yields a status instead of an exception.
 * All formats are little-endian.
 */
package dev.liveset.codec;
