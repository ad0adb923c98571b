/**
 * The pool's table of VMs, the hosts' manifests, and the commands that change them. {@code TableRecovery} runs the
 * recovery on them, with the parts in the packages beside this one.
 */
package dev.liveset.recovery.table;
