/** Prepares the statefile of a new pool. */
package dev.liveset.daemon.admin.statefile;
