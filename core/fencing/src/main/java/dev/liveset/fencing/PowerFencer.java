package dev.liveset.fencing;

import dev.liveset.HostId;
import org.jspecify.annotations.NullMarked;

/**
 * An optional interface to a device that can cut a host's power and confirm that it is off, such as a BMC or a PDU. A
 * host without power is certainly dead, so the pool can remove it without waiting for its watchdog timeout; see
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. If the device hangs, fails, answers late or confirms nothing,
 * the pool simply waits as it would without a power fencer.
 *
 * <p><b>When it is called.</b> A surviving host calls the power fencer while waiting to remove a failed host that has
 * been silent for both the heartbeat and the statefile timeout. The caller always has an armed watchdog and access to
 * the statefile. Several hosts may call it for the same target at once. The power fencer is never called for a host
 * that left cleanly. Nor is it called for a host that last reported an unarmed watchdog (because an operator disarmed
 * it, or because it only reports fencing decisions in shadow mode).
 *
 * <p><b>Threading.</b> The call may block and throw. It runs on a separate thread, with at most one call per target at
 * a time, and is never interrupted. An answer that arrives after the deadline is ignored, and the call is repeated. The
 * call is not repeated once the target has been confirmed off.
 *
 * <p><b>How the answer is used.</b> The device's answer applies only to the run of the target host that was in the
 * liveset. Liveset accepts the answer only if the target has neither sent a heartbeat nor written to the statefile as a
 * member since the call began. To check this, Liveset waits after the answer for at least the longest time that a
 * healthy I/O may take, and then reads the statefile. Once the device has confirmed that the power is off, anyone may
 * power the machine on again, including this call. That is safe because the host then starts a new run, which must join
 * the pool again.
 *
 * <p><b>What you must guarantee,</b> because Liveset cannot check it:
 *
 * <ul>
 *   <li>Report a status for which {@link PowerReport.Status#isOff} is true only if all power supplies of the machine
 *       were off at some moment after the call began. The reading must come from the device, not from a cache.
 *   <li>Do not report a suspended or hibernated machine as off.
 *   <li>Make sure that the answer is about the right machine. With a wrong cable or address, the VMs of a host that is
 *       only frozen may run twice. Test this by switching each host off and on once before you use the power fencer.
 * </ul>
 */
@NullMarked
public interface PowerFencer {
    /**
     * Cuts the host's power, unless it is already off, and reports the result. An exception is treated as
     * {@link PowerReport.Status#FAILED}.
     */
    PowerReport powerOff(HostId host) throws Exception;

    /**
     * Like {@link #powerOff(HostId)}, and the method that Liveset calls. A replacement machine can inherit a host's id, so
     * override this to confirm nothing about a machine with which the device was not tested. A wrapper must forward it.
     *
     * @param machineId the hardware id that the silent run of the host has published, or 0 if it has none
     */
    default PowerReport powerOff(HostId host, int machineId) throws Exception {
        return powerOff(host);
    }
}
