/**
 * Reads and writes whole statefiles, datagrams and files, with the codecs of the packages beside this one. Start with
 * {@code StatefileStore}.
 */
package dev.liveset.codec.formats;
