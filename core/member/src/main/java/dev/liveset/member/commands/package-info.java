/** Carries out the operations on a pool, and waits for their results. Start with {@code MemberOperations}. */
package dev.liveset.member.commands;
