package dev.liveset.daemon.vms;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.ReadinessCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Runs the administrator's program that checks whether a started VM is ready for service. */
public final class ReadyProgram implements ReadinessCheck {
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private final CheckProgram program;
    private final Duration limit;

    /** Throws {@link LivesetException} when the program cannot be run, or the limit is no time from 1 ms to 60 s. */
    public ReadyProgram(Path program, String limit) {
        this.program = new CheckProgram(program, "ready-program");
        this.limit = Amounts.time(limit);
        if (this.limit.toMillis() < 1 || this.limit.compareTo(LONGEST) > 0) {
            throw new LivesetException(Code.INVALID_CONFIG, "ready-limit must be from 1 ms to 60 s, for example 30 s.");
        }
    }

    public Duration limit() {
        return limit;
    }

    @Override
    public boolean isReady(VmRecord vm) throws IOException, InterruptedException {
        return program.run(vm.name(), vm.vm().toString()).exitCode() == 0;
    }
}
