/** The files of a VM: its definition, its records, its firmware state and its saved memory. */
package dev.liveset.io.libvirt.files;
