package dev.liveset.recovery.table;

import dev.liveset.VmId;
import java.util.List;
import java.util.Optional;

/**
 * A kind of hypervisor call that keeps failing. Each such call is a line of its host's {@link Manifest.Fitness#reason},
 * after the health check's message. No decision depends on these lines.
 */
public final class CallError {
    /** The hypervisor does not say which VMs run. */
    public static final CallError LISTING = new CallError("list");

    /** Not a call to the hypervisor: a failed write to the statefile keeps the watchdog armed (E7). */
    public static final CallError LATE_WRITE = new CallError("write");

    private final String prefix;

    private CallError(String call) {
        prefix = "\n" + call + ": ";
    }

    /** Returns the failing start of a VM. */
    public static CallError ofStart(VmId vm) {
        return new CallError("start " + vm);
    }

    /** Returns the failing stop of a VM. */
    public static CallError ofStop(VmId vm) {
        return new CallError("stop " + vm);
    }

    /** Returns the text to append to a reason. */
    public String line(String words) {
        return prefix + String.join(" ", words.strip().lines().toList());
    }

    /** Returns what the hypervisor has said, if this call keeps failing. */
    public Optional<String> wordsIn(Manifest.Fitness fitness) {
        String reason = fitness.reason();
        int at = reason.indexOf(prefix);
        if (at < 0) {
            return Optional.empty();
        }
        int end = reason.indexOf('\n', at + 1);
        return Optional.of(reason.substring(at + prefix.length(), end < 0 ? reason.length() : end));
    }

    /** Returns the health check's message, which may be empty, and then a line for each call. */
    public static List<String> lines(Manifest.Fitness fitness) {
        return List.of(fitness.reason().split("\n", -1));
    }
}
