package dev.liveset.daemon.vms;

import dev.liveset.runtime.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts VMs as ordinary processes, without the daemon's priority or its protection from the OOM killer. */
final class VmLauncher {
    /**
     * Resets the OOM score and a negative nice value, which a VM would inherit from this process. The real-time priority of
     * the agent's thread is not inherited. A minimal system may lack {@code nice}.
     */
    private static final String ORDINARY =
            "echo 0 2>/dev/null >/proc/self/oom_score_adj; n=$(nice 2>/dev/null); lower=; [ \"${n:-0}\" -lt 0 ] && lower=\"nice -n ${n#-}\"; exec $lower ";

    private final String prefix;

    /** @param ownSession whether VMs leave this process's group; those that a keeper guards must not */
    VmLauncher(boolean ownSession) {
        prefix = ORDINARY + (ownSession ? "setsid \"$@\"" : "\"$@\"");
    }

    /**
     * Starts a program, with one more variable in its environment.
     *
     * @param logFile the file for the program's output. A pipe would close when this process ends, while the VM runs on
     */
    Process launch(List<String> program, String variable, Path value, Path logFile) throws IOException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", prefix, "sh"));
        command.addAll(program);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(PrivateFiles.touch(logFile).toFile());
        builder.environment().put(variable, value.toString());
        return builder.start();
    }
}
