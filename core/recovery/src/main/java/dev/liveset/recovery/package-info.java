/**
 * VMs, and the port to the hypervisor that runs them. An application implements {@link dev.liveset.recovery.Hypervisor},
 * describes its VMs with {@link dev.liveset.recovery.VmSpec}, and gets a {@link dev.liveset.recovery.CommandResult} for
 * each command. <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a> says how the pool decides where a VM runs, and
 * when it may restart.
 */
package dev.liveset.recovery;
