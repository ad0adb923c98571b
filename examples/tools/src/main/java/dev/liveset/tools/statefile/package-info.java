/** Commands that format, inspect and repair a statefile without a running host. */
package dev.liveset.tools.statefile;
