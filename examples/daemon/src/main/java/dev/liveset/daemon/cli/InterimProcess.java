package dev.liveset.daemon.cli;

import dev.liveset.LivesetException;
import dev.liveset.daemon.commands.Handover;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.OwnProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A temporary daemon process that runs the host while systemd restarts the unit. */
public final class InterimProcess {
    /** The option of {@code liveset host} that names the unit. */
    public static final String OPTION = "--stands-in-for";

    private static final long POLL_SECONDS = 2;

    private InterimProcess() {}

    static ProcessHandle start(Path config, SystemdUnit unit) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED"));
        if (Files.exists(Path.of("/", StatePaths.CLASS_ARCHIVE))) {
            options.addAll(List.of("-XX:SharedArchiveFile=/" + StatePaths.CLASS_ARCHIVE, "-Xlog:disable"));
        }
        List<String> command = OwnProcess.command(options);
        command.addAll(List.of("host", "--config", config.toString(), OPTION, unit.name()));
        return new ProcessBuilder(command)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .toHandle();
    }

    /**
     * Once the unit is stopped, takes the host out and ends this process. systemd does not know of this process, and
     * would leave it running.
     */
    public static void endWith(String unit, Path stateDirectory) {
        Thread watch = new Thread(() -> watch(new SystemdUnit(unit), stateDirectory), "stand-in");
        watch.setDaemon(true);
        watch.start();
    }

    private static void watch(SystemdUnit unit, Path stateDirectory) {
        try {
            do {
                TimeUnit.SECONDS.sleep(POLL_SECONDS);
            } while (!awaitAgent(stateDirectory) || !unit.isStopped() || !leave(stateDirectory));
            System.exit(0);
        } catch (IOException e) {
            System.err.println("systemd cannot be asked (" + e.getMessage() + "), so this process does not end with "
                    + unit.name() + ". 'liveset host off --for-reboot' takes the host out.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the daemon's agent has joined or failed. Returns false if no daemon answers. */
    static boolean awaitAgent(Path stateDirectory) {
        try {
            var unused = ControlClient.ask(stateDirectory, List.of("host", Handover.AWAIT));
            return true;
        } catch (LivesetException e) {
            return false;
        }
    }

    private static boolean leave(Path stateDirectory) {
        try {
            Reply reply = ControlClient.ask(stateDirectory, List.of("host", "off", "reboot"));
            System.err.println(reply.text());
            return reply.code() == 0;
        } catch (LivesetException e) {
            return false; // The socket is not open yet.
        }
    }
}
