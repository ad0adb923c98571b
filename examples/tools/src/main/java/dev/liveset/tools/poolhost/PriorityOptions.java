package dev.liveset.tools.poolhost;

import dev.liveset.io.BootClock;
import dev.liveset.io.ProcessCare;
import dev.liveset.runtime.host.HostBuilder;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The option that protects the process from pauses. Also selects a clock that counts the time while the machine is
 * suspended.
 */
public final class PriorityOptions {
    @Option(
            names = "--undisturbed",
            description = "Lock this process in RAM, run its agent at real-time priority, and protect it from"
                    + " the OOM killer. Prints a warning and continues if the kernel refuses.")
    private boolean undisturbed;

    /** Applies the options to this process and to the host that is built. */
    public HostBuilder apply(HostBuilder host) {
        host.clock(new BootClock());
        if (undisturbed) {
            report(ProcessCare.keepMemory());
            report(ProcessCare.outliveOthers(-900));
            host.onAgentThread(() -> report(ProcessCare.runFirst(1)));
        }
        return host;
    }

    private static void report(Optional<String> refusal) {
        refusal.ifPresent(System.err::println);
    }
}
