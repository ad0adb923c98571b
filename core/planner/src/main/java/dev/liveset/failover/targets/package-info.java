/** Compares a running pool's guarantee with its targets, for any planner. Not part of the API. */
package dev.liveset.failover.targets;
