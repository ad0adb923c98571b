/** Lets a machine with an invitation join a pool. Start with {@code JoinService}. */
package dev.liveset.member.join;
