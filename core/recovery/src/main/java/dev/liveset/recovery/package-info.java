/**
 * VM recovery: deciding which host runs which VM, and restarting VMs after a host fails; see
 * <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>.
 *
 * <p>An application implements {@link dev.liveset.recovery.Hypervisor}, describes its VMs with
 * {@link dev.liveset.recovery.VmSpec}, and receives {@link dev.liveset.recovery.PoolNews}. To replace the built-in
 * recovery, which keeps its state in the statefile, implement {@link dev.liveset.recovery.VmRecovery}.
 */
package dev.liveset.recovery;

// The built-in recovery is TableRecovery. Its parts are in the unexported subpackages.
