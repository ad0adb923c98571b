/** What the pool table says about moves, for the master and for every view of the pool. */
package dev.liveset.recovery.moves;
