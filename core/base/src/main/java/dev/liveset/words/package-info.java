/** Utilities for the text of messages: plurals, lists, shell commands and the reasons of I/O errors. */
package dev.liveset.words;
