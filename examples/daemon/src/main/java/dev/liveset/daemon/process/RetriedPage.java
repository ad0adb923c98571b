package dev.liveset.daemon.process;

import dev.liveset.LivesetException;
import dev.liveset.daemon.page.PageServer;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;

/** Serves the page as soon as its port is free. A daemon that exited instead could let the watchdog reset its VMs. */
final class RetriedPage implements Closeable {
    private static final long RETRY_MILLIS = 2_000;

    interface Starter {
        PageServer start() throws IOException;
    }

    private final Starter starter;
    /** Null until the page has started. */
    private PageServer server;

    private boolean isClosed;

    private RetriedPage(Starter starter) {
        this.starter = starter;
    }

    /** @param onFailure gets the first attempt's failure, and may throw to give up */
    static RetriedPage open(Starter starter, Consumer<LivesetException> onFailure) throws IOException {
        RetriedPage page = new RetriedPage(starter);
        try {
            page.start();
        } catch (LivesetException e) {
            onFailure.accept(e);
            DaemonThreads.repeat("page-retry", RETRY_MILLIS, page::failsAgain);
        }
        return page;
    }

    private synchronized void start() throws IOException {
        if (!isClosed) {
            server = starter.start();
            System.err.println(server.sentence());
        }
    }

    private boolean failsAgain() {
        try {
            start();
            return false;
        } catch (IOException | LivesetException e) {
            return true;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (server != null) {
            server.close();
        }
    }
}
