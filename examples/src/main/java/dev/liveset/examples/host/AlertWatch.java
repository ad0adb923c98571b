package dev.liveset.examples.host;

import dev.liveset.IoReason;
import dev.liveset.examples.Trouble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Looks for troubles, and reports each to the journal and to the operator's alert program. Troubles of the pool are
 * reported only while this host is master; this host's own troubles always.
 */
final class AlertWatch {
    private static final long LOOK_SECONDS = 10;
    private static final long PROGRAM_SECONDS = 30;

    private final Supplier<Optional<Alerts.Look>> troubles;
    private final Path program;
    private final HostVoice voice;
    private final Supplier<List<Trouble>> own;
    private final Alerts alerts = new Alerts();
    private final Alerts ownAlerts = new Alerts();
    private final Thread thread = new Thread(this::run, "alerts");

    /**
     * @param troubles the pool's present troubles; empty while this host is not master
     * @param own the troubles that only this host knows
     * @param program is run with CODE, raised or over, and a sentence; null for none
     */
    AlertWatch(Supplier<Optional<Alerts.Look>> troubles, Supplier<List<Trouble>> own, Path program, HostVoice voice) {
        this.own = own;
        this.troubles = troubles;
        this.program = program;
        this.voice = voice;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Stops the reports. */
    void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(LOOK_SECONDS);
                Optional<Alerts.Look> found = troubles.get();
                List<Alerts.Alert> news = new ArrayList<>(ownAlerts.look(new Alerts.Look(own.get(), true)));
                if (found.isEmpty()) {
                    alerts.forget();
                } else {
                    news.addAll(alerts.look(found.get()));
                }
                for (Alerts.Alert alert : news) {
                    tell(alert);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void tell(Alerts.Alert alert) throws InterruptedException {
        Trouble trouble = alert.trouble();
        String sentence = alert.isOver() ? "Over: " + trouble.what() : trouble.what() + " " + trouble.toDo();
        String code = trouble.code().isEmpty() ? "LIVESET" : trouble.code();
        voice.warning(code + ": " + sentence);
        if (program == null) {
            return;
        }
        try {
            Process process = new ProcessBuilder(program.toString(), code, alert.isOver() ? "over" : "raised", sentence)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(PROGRAM_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                voice.warning("The alert program " + program + " did not end within " + PROGRAM_SECONDS + " s.");
            }
        } catch (IOException e) {
            voice.warning("The alert program " + program + " cannot be run: " + IoReason.of(e) + ".");
        }
    }
}
