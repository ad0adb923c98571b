/** The planner's searches: for restart plans, for the failures that a pool tolerates, and for better placements. */
package dev.liveset.failover.search;
