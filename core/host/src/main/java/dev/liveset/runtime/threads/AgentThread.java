package dev.liveset.runtime.threads;

import java.util.concurrent.locks.LockSupport;

/**
 * The thread of an agent, which lets an ordinary thread start other threads for it.
 *
 * <p>On Linux, a thread that a real-time thread has started gets the nice value 0, whatever the process has. Beside busy
 * threads with -20, it then waits for seconds. The agent would wait with it: for its start, its locks, or a pause of the JVM.
 */
public final class AgentThread extends Thread {
    private final Thread starter;
    private volatile Runnable errand;
    private volatile Throwable failure;
    private volatile boolean hasEnded;

    private AgentThread(String host, Runnable work) {
        super(work, "liveset-agent-" + host);
        starter = DaemonThreads.start("liveset-starter-" + host, this::runErrands);
    }

    /** Starts the agent's thread and its helper, which ends with it. */
    public static Thread start(String host, Runnable work) {
        AgentThread agent = new AgentThread(host, work);
        try {
            agent.start();
            return agent;
        } catch (OutOfMemoryError e) {
            agent.endStarter();
            throw e;
        }
    }

    static boolean isCurrent() {
        return currentThread() instanceof AgentThread;
    }

    /** Runs code that starts a thread and does not block, and passes on what it throws. */
    static void runWithOrdinaryPriority(Runnable start) {
        if (currentThread() instanceof AgentThread agent && !agent.hasEnded) {
            agent.delegate(start);
        } else {
            start.run();
        }
    }

    @Override
    public void run() {
        try {
            super.run();
        } finally {
            endStarter();
        }
    }

    private void endStarter() {
        hasEnded = true;
        LockSupport.unpark(starter);
    }

    private void delegate(Runnable start) {
        failure = null;
        errand = start;
        LockSupport.unpark(starter);
        boolean wasInterrupted = false;
        while (errand != null) {
            LockSupport.park(this);
            wasInterrupted |= interrupted();
        }
        if (wasInterrupted) {
            interrupt();
        }
        if (failure instanceof Error error) {
            throw error;
        } else if (failure instanceof RuntimeException exception) {
            throw exception;
        }
    }

    /** Allocates nothing, because the agent must get its answer even if the heap is full. */
    private void runErrands() {
        while (!hasEnded) {
            Runnable start = errand;
            if (start == null) {
                LockSupport.park(this);
                interrupted(); // Liveset never interrupts this thread, and the agent still needs it.
                continue;
            }
            try {
                start.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            }
            errand = null;
            LockSupport.unpark(this);
        }
    }
}
