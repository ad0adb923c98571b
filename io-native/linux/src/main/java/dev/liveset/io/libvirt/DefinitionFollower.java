package dev.liveset.io.libvirt;

import dev.liveset.IoReason;
import dev.liveset.VmId;
import dev.liveset.runtime.support.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a {@link DomainHome} and a {@link DefinitionKeeper} for every pool VM on this host. It polls, because libvirt sends no event for a
 * snapshot. It has its own thread, because shared storage may hang and the pool must still learn which VMs are running.
 */
final class DefinitionFollower implements AutoCloseable {
    private static final long MIN_PAUSE_NANOS = 500_000_000L;
    private static final long MAX_PAUSE_NANOS = 5_000_000_000L;
    /** A longer gap between two VM listings means that the host's agent was not running. */
    private static final long LOOK_NANOS = 3_000_000_000L;

    private final LibvirtLinks libvirtd;
    private final DomainFile files;
    private final LibvirtHost host;
    private final StartHook hook;
    private final Duration patience;
    private final Consumer<String> warnings;
    private final Map<VmId, DefinitionKeeper> keepers = new ConcurrentHashMap<>();
    private final Map<VmId, DomainHome> homes = new ConcurrentHashMap<>();
    /** The VMs that had a domain or their home here at the last poll. */
    private final Set<VmId> present = new HashSet<>();

    private final Set<VmId> starting = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Null if no Liveset host is attached. Every VM with a definition then counts as the pool's. */
    private volatile Supplier<Optional<Set<VmId>>> pool;

    private String hookTrouble = "";
    private Thread thread;
    private long lookedNanos = System.nanoTime();
    private volatile long watchedNanos;

    DefinitionFollower(LibvirtHost host, StartHook hook, Duration patience, Consumer<String> warnings) {
        this.host = host;
        this.hook = hook;
        libvirtd = host.libvirtd;
        files = host.files;
        this.patience = patience;
        this.warnings = warnings;
    }

    void attach(Supplier<Optional<Set<VmId>>> poolVms) {
        pool = poolVms;
    }

    DomainHome home(VmId vm) {
        return homes.computeIfAbsent(vm, id -> new DomainHome(id, host, warnings));
    }

    /** Records that the agent has listed the VMs on this host. */
    synchronized void onLook() {
        long now = System.nanoTime();
        watchedNanos = watchedNanos + Math.min(LOOK_NANOS, now - lookedNanos);
        lookedNanos = now;
        begin();
    }

    private synchronized void begin() {
        if (thread == null) {
            hook.grantOnly(StartHook.Kind.STARTING, Set.of());
            thread = daemon(this::run);
        }
    }

    /** Returns the keeper for a VM that this host is starting. The VM is not polled until {@link #endStart}. */
    DefinitionKeeper beginStart(VmId vm) {
        begin();
        starting.add(vm);
        hook.grant(StartHook.Kind.STARTING, vm);
        DefinitionKeeper keeper = newKeeper(vm);
        keepers.put(vm, keeper);
        return keeper;
    }

    void endStart(VmId vm) {
        hook.withdraw(StartHook.Kind.STARTING, vm);
        home(vm).resume();
        starting.remove(vm);
    }

    /** Records the run of a domain that this host has created. Hung storage delays the start only up to the timeout. */
    void onCreated(VmId vm, DefinitionKeeper keeper, Xml definition) throws InterruptedException {
        hook.grant(StartHook.Kind.RUNNING, vm);
        callWithTimeout(() -> {
            keeper.onCreated(definition);
            home(vm).resume();
            // The former home may be writing the record just now.
            if (home(vm).poll(true) != DomainHome.Role.HOME) {
                home(vm).poll(true);
            }
            return true;
        });
    }

    /**
     * Stores the latest changes of a domain that is about to leave this host. Returns false if some changes are known
     * not to be stored.
     */
    boolean catchUp(VmId vm) throws InterruptedException {
        callWithTimeout(() -> follow(vm, true) == DomainHome.Role.HOME);
        DefinitionKeeper keeper = keepers.get(vm);
        return keeper == null || !keeper.isBehind();
    }

    /**
     * Throws if the domain running here definitely does not belong to the pool: no pool host has marked it, and it has
     * had no definition since this process first saw it. Unresponsive storage proves nothing.
     *
     * @param isUrgent whether an empty directory also proves nothing, since it may be an unmounted mount point
     */
    void requireOurs(VmId vm, boolean isUrgent) throws IOException, InterruptedException {
        if (!keepers.containsKey(vm)
                && libvirtd.ask(connection -> Domains.find(connection, vm)) != null
                && callWithTimeout(() -> files.isAbsent(vm) && (!isUrgent || files.hasEntries()) && !isMarked(vm))) {
            throw new IOException("the domain has no definition " + vm + ".xml in the pool's directory, so it is not"
                    + " the pool's and is left alone");
        }
    }

    private boolean isMarked(VmId vm) throws IOException, InterruptedException {
        Optional<String> xml = libvirtd.inspect(connection -> Domains.xml(connection, vm));
        return xml.isPresent()
                && !Domains.runOf(Xml.parse("libvirt's description of the VM", xml.get()))
                        .isEmpty();
    }

    /** Returns false if the call fails or the shared storage does not respond in time. */
    private boolean callWithTimeout(Callable<Boolean> question) throws InterruptedException {
        FutureTask<Boolean> task = new FutureTask<>(question);
        daemon(task);
        try {
            return task.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private static Thread daemon(Runnable task) {
        return DaemonThreads.start("libvirt-definitions", task);
    }

    private void run() {
        try {
            long pauseNanos;
            do {
                long begun = System.nanoTime();
                listForHook();
                followAll();
                // With hundreds of VMs, polling takes at most a fifth of the time.
                pauseNanos = Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, 4 * (System.nanoTime() - begun)));
            } while (!closed.await(pauseNanos, TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void listForHook() {
        try {
            if (hook.isInstalled()) {
                // An empty directory may be an unmounted mount point.
                Optional<Set<VmId>> vms =
                        pool == null ? Optional.of(files.ids()).filter(ids -> !ids.isEmpty()) : pool.get();
                if (vms.isPresent()) {
                    hook.guard(vms.get());
                }
            }
            hookTrouble = "";
        } catch (IOException e) {
            if (hookTrouble.isEmpty()) {
                hookTrouble = "The libvirt hook's list of VMs cannot be updated: " + IoReason.of(e) + ".";
                warnings.accept(hookTrouble);
            }
        }
    }

    private void followAll() throws InterruptedException {
        Map<VmId, DefinitionKeeper> ended = new HashMap<>(keepers);
        ended.keySet().removeAll(starting); // Before listing, which may miss a domain that is being created.
        Set<VmId> active;
        try {
            active = libvirtd.inspect(Domains::active).keySet();
            present.addAll(libvirtd.inspect(Domains::all));
        } catch (LibvirtException e) {
            return; // The agent's own queries report this.
        }
        ended.keySet().removeAll(active);
        ended.forEach(keepers::remove);
        Set<VmId> atHome = new HashSet<>();
        for (VmId vm : List.copyOf(present)) {
            try {
                DomainHome.Role role = follow(vm, active.contains(vm));
                if (role == DomainHome.Role.NONE) {
                    present.remove(vm);
                } else if (role == DomainHome.Role.HOME) {
                    atHome.add(vm);
                }
            } catch (IOException e) {
                // The agent's own queries report an unresponsive libvirtd.
            } catch (RuntimeException e) {
                warnings.accept("The definition of the VM " + vm + " cannot be kept up to date: " + e + ".");
            }
        }
        hook.grantOnly(StartHook.Kind.HOME, atHome);
    }

    private DomainHome.Role follow(VmId vm, boolean isActive) throws IOException, InterruptedException {
        if (closed.getCount() == 0 || starting.contains(vm) || !files.exists(vm)) {
            return DomainHome.Role.NONE;
        }
        boolean isInPool =
                pool == null || pool.get().filter(vms -> vms.contains(vm)).isPresent();
        // The disks of a run that the pool began are followed even while the pool's VMs are unknown.
        DefinitionKeeper keeper =
                isActive && (isInPool || isMarked(vm)) ? keepers.computeIfAbsent(vm, this::newKeeper) : null;
        if (keeper != null) {
            keeper.follow(); // First, because a start refuses a definition that is ahead of the record of the disks.
        }
        return isInPool ? home(vm).poll(keeper != null && keeper.isTheVm()) : DomainHome.Role.NONE;
    }

    private DefinitionKeeper newKeeper(VmId vm) {
        DefinitionKeeper.Domain domain = new DefinitionKeeper.Domain() {
            @Override
            public Optional<String> xml() throws IOException, InterruptedException {
                return libvirtd.inspect(connection -> Domains.xml(connection, vm));
            }

            @Override
            public void mark(String run) throws IOException, InterruptedException {
                libvirtd.command(connection -> Domains.markRun(connection, vm, run));
            }
        };
        return new DefinitionKeeper(vm, files, host.firmware, domain, () -> watchedNanos, warnings);
    }

    /** Waits up to a second for a write in progress. */
    @Override
    public void close() {
        closed.countDown();
        Thread running;
        synchronized (this) {
            running = thread;
        }
        try {
            if (running != null) {
                TimeUnit.SECONDS.timedJoin(running, 1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
