package dev.liveset.sim.xhad;

/**
 * A model of XenServer's xhad as PROTOCOL.md describes it, assembled from the classes of this package. It runs on a
 * simulated machine, and is deterministic and single-threaded.
 */
public final class Xhad {
    private static final long WORK_MILLIS = 100;

    private final SharedState memory;
    private final XhadMachine machine;
    private final DaemonThread manager;
    private final HeartbeatLoop heartbeat;
    private final StatefileLoop statefile;
    private final StatefileDomain domain;
    private final LossWatch losses;
    private final JoinHandler joins;
    private final Rule2Watch rule2;
    private final LockHandler lock;
    private final StartUp startUp;
    private final FaultHandling faults;
    private boolean idle;

    /**
     * @param identity the daemon's identity
     * @param timings its parameters
     * @param machine the machine that it runs on
     */
    public Xhad(XhadIdentity identity, XhadTimings timings, XhadMachine machine) {
        this.machine = machine;
        memory = new SharedState(identity, timings);
        manager = new DaemonThread(machine);
        Acceleration acceleration = new Acceleration(timings, machine);
        heartbeat = new HeartbeatLoop(memory, machine, acceleration);
        statefile = new StatefileLoop(memory, machine, acceleration, manager::signal);
        domain = new StatefileDomain(memory, machine);
        losses = new LossWatch(memory);
        joins = new JoinHandler(memory);
        rule2 = new Rule2Watch(memory, machine);
        lock = new LockHandler(memory, heartbeat, acceleration);
        startUp = new StartUp(memory, machine, manager, heartbeat, this::rest);
        RendezvousWait rendezvous = new RendezvousWait(memory, manager, heartbeat, acceleration);
        faults = new FaultHandling(memory, machine, manager, rendezvous, losses);
    }

    /** Starts all its threads. */
    public void start() {
        heartbeat.start();
        listen();
        statefile.start();
        work();
        startUp.begin();
    }

    /** Delivers a datagram. The source address is not checked. */
    public void receive(byte[] bytes, int length) {
        boolean called = heartbeat.receive(bytes, length);
        if (called) {
            losses.look(true);
        }
        passOfReceiver();
    }

    /** Requests the master lock, as xhad's script does. */
    public void proposeMaster() {
        lock.propose();
    }

    /** Adds to the weight, as an operator would. This takes effect at the next fault. */
    public void weigh(int added) {
        memory.weight = 1 + added;
    }

    /** Returns the hosts in its liveset, as xhad's liveset query would. */
    public long liveset() {
        return memory.current;
    }

    /** The hosts that it hears. */
    public long hbdomain() {
        return memory.hbdomain;
    }

    /** The hosts whose sections it sees change. */
    public long sfdomain() {
        return memory.sfdomain;
    }

    /** The number of its phase on the wire. */
    public int phase() {
        return memory.phase;
    }

    /** Returns whether the host is running under survival rule 2. */
    public boolean rule2() {
        return memory.sr2;
    }

    /** Whether it is online. */
    public boolean isOnline() {
        return memory.armed;
    }

    /** Returns whether the host's section requests the master lock. */
    public boolean requestsLock() {
        return memory.lockRequest[memory.self];
    }

    /** Returns the index of the host that this host considers the master lock's holder, or -1. */
    public int master() {
        return lock.holder();
    }

    private void listen() {
        passOfReceiver();
        machine.after(memory.timings.beatMillis(), this::listen);
    }

    private void passOfReceiver() {
        heartbeat.wake();
        if (heartbeat.updateDomain()) {
            losses.look(false);
        }
        attend();
    }

    private void work() {
        obeyPoolState();
        if (domain.update()) {
            losses.look(false);
        }
        boolean joined = joins.process();
        rule2.watch();
        lock.tend();
        attend();
        if (joined) {
            heartbeat.burst(() -> machine.after(WORK_MILLIS, this::work));
        } else {
            machine.after(WORK_MILLIS, this::work);
        }
    }

    /** Stops and closes the watchdogs if the pool is declared invalid, even if VMs are still running. */
    private void obeyPoolState() {
        boolean begun = memory.phase != PhaseNumber.STARTING && memory.phase != PhaseNumber.ABORTED;
        if (memory.poolState == SharedState.INVALID || memory.poolState == SharedState.INIT && begun) {
            machine.end("pool state " + memory.poolState);
        }
    }

    private void rest() {
        idle = true;
        attend();
    }

    /** The state manager's thread. It runs fault handling if requested, and otherwise checks what it is waiting for. */
    private void attend() {
        if (idle && losses.takeWish()) {
            idle = false;
            memory.phase = PhaseNumber.FHREADY;
            machine.shown();
            faults.handle(this::rest);
        } else {
            manager.signal();
        }
    }
}
