/** Reads the files of older releases. */
package dev.liveset.daemon.compat;
