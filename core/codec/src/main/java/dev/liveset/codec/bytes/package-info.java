/** Checked access to memory, and the checksums and signatures that all formats share. */
package dev.liveset.codec.bytes;
