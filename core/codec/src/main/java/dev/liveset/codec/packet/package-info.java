/** The layout of heartbeats and of forwarded commands. */
package dev.liveset.codec.packet;
