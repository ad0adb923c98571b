package dev.liveset.daemon.vms;

import dev.liveset.daemon.support.ProcessIdentity;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds and kills the processes of a VM. They are recognized by an environment variable that names the VM's pid file.
 */
final class VmProcesses {
    static final String PID_FILE = "LIVESET_PIDFILE";

    private static final int EXEC_POLLS = 200;
    private static final long EXEC_POLL_MILLIS = 5;

    /** Field 26 of {@code /proc/PID/stat}, counted from the one after the name. */
    private static final int START_CODE_FIELD = 23;

    private VmProcesses() {}

    /**
     * Ends all processes of the VMs with these pid files, also those that a previous process has started. Returns when
     * all have ended.
     */
    static void end(Predicate<Path> pidFiles) throws IOException, InterruptedException {
        boolean found = true;
        while (found) { // Looks again, because one of them may have started another process meanwhile.
            found = false;
            try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
                for (Path process : processes) {
                    Path pidFile = pidFile(process);
                    ProcessIdentity identity = pidFile == null || !pidFiles.test(pidFile)
                            ? null
                            : ProcessIdentity.of(
                                    Long.parseLong(process.getFileName().toString()));
                    if (identity != null) {
                        identity.kill();
                        found = true;
                    }
                }
            }
        }
    }

    private static Path pidFile(Path process) throws InterruptedException {
        String prefix = PID_FILE + "=";
        for (String variable : environment(process)) {
            if (variable.startsWith(prefix)) {
                return ProcessStrings.path(variable.substring(prefix.length()));
            }
        }
        return null;
    }

    /** An exec cuts a read of the environment short, so a read counts only if the same program ran throughout. */
    private static List<String> environment(Path process) throws InterruptedException {
        for (int i = 0; ; i++) {
            List<String> arguments = ProcessStrings.read(process.resolve("cmdline"));
            boolean isLoaded = !isBlank(arguments) && hasCode(process);
            List<String> variables = ProcessStrings.read(process.resolve("environ"));
            boolean isWhole = (isLoaded || !isBlank(arguments) && !isBlank(variables))
                    && arguments.equals(ProcessStrings.read(process.resolve("cmdline")));
            // Kernel threads and zombies have no executable.
            if (isWhole || i == EXEC_POLLS || !Files.exists(process.resolve("exe"))) {
                return variables;
            }
            Thread.sleep(EXEC_POLL_MILLIS);
        }
    }

    /** An exec shows the arguments first, then the environment, and last of all the address of the code. */
    private static boolean hasCode(Path process) {
        String stat = String.join("", ProcessStrings.read(process.resolve("stat")));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return fields.length > START_CODE_FIELD && !fields[START_CODE_FIELD].equals("0");
    }

    private static boolean isBlank(List<String> strings) {
        return strings.stream().allMatch(String::isEmpty);
    }
}
