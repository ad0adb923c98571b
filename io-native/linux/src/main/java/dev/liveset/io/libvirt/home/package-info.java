/** Keeps a VM's definition on the host where the VM belongs. */
package dev.liveset.io.libvirt.home;
