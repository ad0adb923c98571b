package dev.liveset.daemon.cli;

import dev.liveset.runtime.files.ProgramRun;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Queries the state of a host's systemd unit. */
record SystemdUnit(String name) {
    /** Longer than the 25 s for which systemctl itself waits for systemd. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /**
     * The unit's present job, such as {@code stop} or {@code restart}; empty for none. The job is {@code restart}
     * during the stop phase of a restart too.
     */
    String job() throws IOException, InterruptedException {
        return systemctl("list-jobs", "--no-legend", "--no-pager", "--plain")
                .lines()
                .map(line -> List.of(line.strip().split("\\s+", -1)))
                .filter(words -> words.size() > 2 && words.get(1).equals(name))
                .map(words -> words.get(2))
                .findFirst()
                .orElse("");
    }

    /** Whether the unit is down, and no job is about to start it. False when systemd does not answer. */
    boolean isStopped() throws IOException, InterruptedException {
        List<String> told =
                systemctl("show", "--property=ActiveState,Job").lines().toList();
        return told.contains("Job=") && (told.contains("ActiveState=inactive") || told.contains("ActiveState=failed"));
    }

    /** Whether this is the unit's main process. False where there is no systemd. */
    boolean isProcess(long process) throws InterruptedException {
        try {
            return systemctl("show", "--property=MainPID").strip().equals("MainPID=" + process);
        } catch (IOException e) {
            return false;
        }
    }

    private String systemctl(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(words));
        command.add(0, "systemctl");
        command.add(name);
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        return ProgramRun.run(builder, LIMIT, told::writeBytes).isPresent()
                ? told.toString(StandardCharsets.UTF_8)
                : "";
    }
}
