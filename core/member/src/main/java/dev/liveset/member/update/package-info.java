/** Patches the hosts of a pool one at a time. Start with {@code UpdateRun}. */
package dev.liveset.member.update;
