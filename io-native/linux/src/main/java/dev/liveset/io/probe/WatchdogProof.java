package dev.liveset.io.probe;

import dev.liveset.io.FireDrill;
import dev.liveset.io.HardwareWatchdog;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.machine.WatchdogExamination;
import java.time.Duration;
import java.util.List;

/**
 * The result of checking whether a hardware watchdog is safe to arm. The checks cover the device, the processes that
 * have it open, the timeouts that its driver accepts, and the result of its {@link FireDrill}.
 *
 * @param identity the driver's name for the device; empty if the device could not be queried
 * @param facts what the checks observed, one sentence each
 * @param findings the problems found
 * @param refused the problems that prevent arming and that the operator has not chosen to ignore; empty if the watchdog
 *     may be armed
 */
public record WatchdogProof(
        String identity, List<String> facts, List<WatchdogFinding> findings, List<WatchdogFinding> refused) {
    public WatchdogProof {
        facts = List.copyOf(facts);
        findings = List.copyOf(findings);
        refused = List.copyOf(refused);
    }

    /**
     * Checks the device, so that you can report the result to the operator. {@link HardwareWatchdog#arm} runs the same
     * checks itself. Opening the device starts its timer, so this method stops the timer again after the checks. A
     * device whose timer cannot be stopped is not opened.
     *
     * @param timeout the watchdog timeout that the pool needs
     */
    public static WatchdogProof examine(HardwareWatchdogConfig config, Duration timeout) {
        return new WatchdogExamination(config).examine(timeout);
    }

    /** Returns whether the watchdog may be armed. */
    public boolean isProven() {
        return refused.isEmpty();
    }

    /** Returns the facts, the problems and the verdict as multi-line text. */
    public String report() {
        StringBuilder text = new StringBuilder();
        facts.forEach(fact -> text.append(fact).append('\n'));
        for (WatchdogFinding finding : findings) {
            String mark =
                    refused.contains(finding) ? "REFUSED " : finding.doubt().isWarning() ? "WARNING " : "accepted ";
            text.append(mark)
                    .append(finding.doubt())
                    .append(": ")
                    .append(finding.sentence())
                    .append('\n');
        }
        return text.append(isProven() ? "proven\n" : "not proven\n").toString();
    }
}
