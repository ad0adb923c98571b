/** Reads the files of older releases, and works with hosts that still run one. */
package dev.liveset.daemon.compat;
