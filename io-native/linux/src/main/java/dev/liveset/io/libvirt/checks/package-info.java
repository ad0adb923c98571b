/** Checks whether a VM can start and whether it hangs, and guards it against starts outside the pool. */
package dev.liveset.io.libvirt.checks;
