/** A stack without libvirt: {@link org.example.qemu.QemuHypervisor} drives QEMU over QMP. */
package org.example.qemu;
