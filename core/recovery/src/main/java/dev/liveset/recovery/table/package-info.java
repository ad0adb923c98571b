/** The pool's table of VMs, the hosts' manifests, and the commands that change them. */
package dev.liveset.recovery.table;
