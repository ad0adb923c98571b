package dev.liveset.runtime.host;

import dev.liveset.runtime.threads.AgentThread;
import dev.liveset.runtime.threads.DaemonThreads;

/** The agent's own thread. It runs {@link AgentDuty} until the agent ends. */
final class AgentRunner implements Runnable {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final Runnable first;
    private final AgentDuty duty;
    private final Runnable afterwards;

    private AgentRunner(Runnable first, AgentDuty duty, Runnable afterwards) {
        this.first = first;
        this.duty = duty;
        this.afterwards = afterwards;
    }

    /** Starts the thread. It keeps the JVM alive, because the watchdog resets an armed host whose JVM exits. */
    static Thread start(String host, Runnable first, AgentDuty duty, Runnable afterwards) {
        return AgentThread.start(host, new AgentRunner(first, duty, afterwards));
    }

    @Override
    public void run() {
        first.run();
        boolean more = true;
        while (more) {
            more = duty.work(NO_LIMIT);
        }
        while (true) {
            try {
                afterwards.run();
                return;
            } catch (OutOfMemoryError e) {
                DaemonThreads.awaitMemory(); // The successor waits for the ports, and closing one twice does no harm.
            }
        }
    }
}
