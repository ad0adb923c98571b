package dev.liveset.fencing;

import org.jspecify.annotations.NullMarked;

/**
 * The input of a {@link FencingPolicy}: what the hosts have agreed on by the third rendezvous of a fault-handling
 * round. A host is identified by its index in the pool's configuration, and sets of hosts are
 * {@link dev.liveset.HostSet} bit masks.
 *
 * @param self the index of this host
 * @param configuredHosts the pool's hosts, without vacant slots
 * @param liveset the current liveset
 * @param gone the configured hosts that are in no liveset, are still asking to join, or have left cleanly
 * @param hbd the members that this host hears, after the views were merged
 * @param sfd the members that this host sees writing to the statefile, after the views were merged
 * @param statefileElsewhere whether any other member is seen to have the statefile
 * @param sr2 whether survival rule 2 was already in effect
 * @param rule1 whether survival rule 1 holds: this host has the statefile and is in the best partition
 * @param rule2 whether survival rule 2 holds: no host has the statefile, and all hosts hear each other
 */
@NullMarked
public record SurvivalFacts(
        int self,
        long configuredHosts,
        long liveset,
        long gone,
        long hbd,
        long sfd,
        boolean statefileElsewhere,
        boolean sr2,
        boolean rule1,
        boolean rule2) {}
