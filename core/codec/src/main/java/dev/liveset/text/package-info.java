/** Reads the files that people edit. */
package dev.liveset.text;
