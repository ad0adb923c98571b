package dev.liveset.daemon.status;

import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Scans for problems periodically, and reports them to the journal and to the administrator's alert program. Every host
 * reports its own problems; only the master reports those of the pool.
 */
public final class AlertWatch {
    private static final long SCAN_SECONDS = 10;

    private final Member member;
    private final AlertProgram program;
    private final Consumer<String> warnings;

    private final AlertTracker alerts = new AlertTracker();
    private final AlertTracker ownAlerts = new AlertTracker();
    private final Thread thread = new Thread(this::run, "alerts");

    public AlertWatch(Member member, AlertProgram program, Consumer<String> warnings) {
        this.member = member;
        this.program = program;
        this.warnings = warnings;
    }

    public void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** Stops the reports. */
    public void close() {
        thread.interrupt();
    }

    private void run() {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(SCAN_SECONDS);
                PoolView view = member.view().join();
                Map<Boolean, List<Problem>> byLocal = view.problems().stream()
                        .filter(Problem::isAlert)
                        .collect(Collectors.partitioningBy(Problem::isLocal));
                List<AlertTracker.Alert> news =
                        new ArrayList<>(ownAlerts.scan(new AlertTracker.Scan(byLocal.get(true), true)));
                if (view.master()
                        .filter(master -> master.id().equals(view.observer()))
                        .isEmpty()) {
                    alerts.forget();
                } else {
                    news.addAll(alerts.scan(new AlertTracker.Scan(byLocal.get(false), view.knowsVmStates())));
                }
                for (AlertTracker.Alert alert : news) {
                    report(alert, view);
                }
                program.deliver();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void report(AlertTracker.Alert alert, PoolView view) {
        Problem trouble = alert.trouble();
        String sentence = alert.isOver() ? "Resolved: " + ProblemText.headline(trouble) : ProblemText.of(trouble, view);
        String code = trouble.alertName().isEmpty() ? "LIVESET" : trouble.alertName();
        warnings.accept(code + ": " + sentence);
        if (!trouble.subject().equals(AlertProgram.ABOUT)) { // It cannot deliver the news of its own failure.
            program.add(trouble.key(), code, alert.isOver(), sentence);
        }
    }
}
