/** Calls libvirt, and reads its XML. */
package dev.liveset.io.libvirt.binding;
