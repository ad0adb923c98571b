/**
 * Writes the recordings of a host's input, from which {@code liveset replay} plays its decisions again. FORMATS.md describes the
 * files.
 */
package dev.liveset.replay;
