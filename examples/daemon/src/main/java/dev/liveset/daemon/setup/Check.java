package dev.liveset.daemon.setup;

import dev.liveset.daemon.support.TimeText;
import dev.liveset.io.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One check of {@code liveset doctor}. It runs on its own thread, because storage, libvirt or ssh may hang. */
final class Check {
    /** Adds what it finds to the list. */
    interface Body {
        void run(List<Finding> findings) throws IOException, InterruptedException;
    }

    private final String subject;
    private final Duration limit;
    private final long begun = System.nanoTime();
    private final List<Finding> found = new CopyOnWriteArrayList<>();
    private final FutureTask<Void> task;
    private List<Finding> result;

    private Check(String subject, Duration limit, Body body) {
        this.subject = subject;
        this.limit = limit;
        task = new FutureTask<>(() -> {
            body.run(found);
            return null;
        });
    }

    /** @param subject what is checked, to follow "the check of" */
    static Check start(String subject, Duration limit, Body body) {
        Check check = new Check(subject, limit, body);
        Thread thread = new Thread(check.task, "checkup");
        thread.setDaemon(true);
        thread.start();
        return check;
    }

    String subject() {
        return subject;
    }

    /** Whether the check is at work, and still has time. */
    boolean isPending() {
        return !task.isDone() && System.nanoTime() - begun < limit.toNanos();
    }

    /** Waits until the check ends or its time is up. Whatever it finds after that is ignored. */
    List<Finding> await() throws InterruptedException {
        if (result == null) {
            List<Finding> end = end();
            result = new ArrayList<>(found);
            result.addAll(end);
        }
        return result;
    }

    private List<Finding> end() throws InterruptedException {
        try {
            task.get(limit.toNanos() - (System.nanoTime() - begun), TimeUnit.NANOSECONDS);
            return List.of();
        } catch (ExecutionException e) {
            return List.of(Finding.problem(
                    "The check of " + subject + " failed: " + e.getCause().getMessage(), ""));
        } catch (TimeoutException e) {
            return List.of(new Finding(
                    Finding.Level.UNKNOWN,
                    "The check of " + subject + " did not finish within " + TimeText.duration(limit.toMillis()) + ".",
                    "The machine may just be busy, so check again. If this repeats, look for hanging storage."));
        }
    }
}
