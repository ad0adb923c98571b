package dev.liveset.runtime.host;

import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.runtime.calls.HypervisorPort;
import dev.liveset.runtime.disk.DiskMachine;
import dev.liveset.runtime.disk.DiskThread;
import dev.liveset.runtime.disk.ParkingThread;
import dev.liveset.runtime.disk.RegionLanes;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The time, threads and files that a host gets from its machine. The simulator supplies its own implementation, so
 * {@link Assembly} builds real and simulated hosts alike.
 */
interface Machine extends DiskMachine {

    /** Returns the milliseconds since 1970, from a clock that may be wrong. */
    long wallClockMillis();

    /** Returns an id that changes with each boot of the machine. */
    UUID bootId();

    /** Returns a number that almost certainly differs between machines, or 0 if it is unknown. */
    int number();

    /** Like {@link #number}, but only for this host's manifest. A host that shares its machine also has one. */
    default int installation() {
        return number();
    }

    /** Returns the machine's name for operators, or null for a simulated machine. */
    default String name() {
        return null;
    }

    /** Returns the host's state files. Throws {@link dev.liveset.LivesetException} if they are unavailable. */
    StateFiles stateFiles();

    /** Returns the resume record for the next agent. Every effect is recorded there before it is executed. */
    ResumeNotes resumeNotes();

    /** Returns the last agent's resume record without locking the state files, or null if there is none. */
    default byte[] lastResumeRecord() throws IOException {
        return null;
    }

    BoundedLog log(String pool, String host);

    /** Returns a pool of up to {@code most} threads, with a queue for {@code waiting} tasks. */
    ExecutorService threads(String name, int most, int waiting);

    /** Returns threads for the application's callbacks, which may wait for each other. */
    default Executor callbacks(String name) {
        return threads(name, 1, PendingFutures.MAX_WAITING);
    }

    /** Lets every thread end as soon as it is idle. Tasks that come later still run. */
    default void release() {}

    /** Returns what one of the host's threads has thrown since the last call, or null. It does not allocate. */
    default Throwable takeFailure() {
        return null;
    }

    /**
     * Asks the embedder for a new agent that resumes this one's incarnation, as after a change of the pool. Returns
     * false if it builds none.
     */
    default boolean askForSuccessor() {
        return false;
    }

    @Override
    default DiskThread diskThread(String name) {
        return new ParkingThread(name);
    }

    @Override
    default Object mounts() {
        return Mount.all();
    }

    @Override
    default void repeat(String name, long pauseMillis, BooleanSupplier task) {
        DaemonThreads.repeat(name, pauseMillis, task);
    }

    /** Starts the statefile I/O, which runs until {@code work} is closed. */
    void start(String name, StatefileWork work);

    /** Returns what runs accesses to regions beside that work. */
    default Consumer<RegionLanes.Access> lanes(String name) {
        return threads(name, RegionLanes.MOST_LANES, RegionLanes.MOST_LANES)::execute;
    }

    /** Adapts the embedder's hypervisor. */
    HypervisorPort hypervisor(Hypervisor given);

    /** Creates the host's agent. */
    AgentSteps agent(AgentConfig config, RecoverySettings settings, ReplacedModules modules);

    /** Called when the host has worked around a failure of a module that the embedder replaced. */
    default void moduleFailed(String sentence) {}

    /** Called before each effect. False pauses the process before that effect; only the simulator does that. */
    boolean reaches(Effect effect);

    /** Returns whether the machine executes this effect itself. */
    boolean takes(Effect effect);

    /** Runs {@code last} as the agent's last task, once all latches are open or the clock reaches the limit. */
    void finish(List<CountDownLatch> latches, long limitNanos, Runnable last);

    /** Returns another host's machine id as the agent knows it, or 0. Call this on the agent's thread. */
    default int numberOf(int host) {
        return 0;
    }
}
