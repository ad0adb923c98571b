/**
 * The rules that decide which hosts are in the liveset, and which of them is the master. Start with
 * {@code RendezvousQuorum}.
 */
package dev.liveset.quorum.membership;
