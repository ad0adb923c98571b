/** Values and helpers that all modules of Liveset share, and that applications do not need. */
package dev.liveset.internal;
