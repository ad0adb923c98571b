/** The mounts that this machine makes at boot. */
package dev.liveset.io.fstab;
