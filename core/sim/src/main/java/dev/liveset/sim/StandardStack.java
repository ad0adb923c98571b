package dev.liveset.sim;

import dev.liveset.observer.Fate;
import dev.liveset.runtime.Scheduler;
import dev.liveset.sim.pairs.Pace;
import dev.liveset.sim.world.SimHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The application that the matrix runs unless it is given one: a VM on each host, managed either by Liveset or by a
 * scheduler that follows the rules in EXTENDING.md.
 */
final class StandardStack {
    /** A pool of this many hosts has further VMs on each. */
    private static final int LARGE = 16;

    private static final int FILLERS = 5;

    private final TestPool pool;
    /** The scheduler's database: the incarnation in which it started each VM. */
    private final Map<UUID, Fate> homes = new LinkedHashMap<>();

    StandardStack(TestPool pool, boolean managesVms) {
        this.pool = pool;
        pool.eachHost((host, member) -> {
            if (managesVms) {
                member.vms(pool.world().births().hypervisorOf(machine(host)), TestPool.HOST_MEMORY_MIB);
            } else {
                member.scheduler(scheduler(host));
            }
        });
        if (managesVms && pool.hosts().size() >= LARGE) {
            pool.fill(FILLERS * pool.hosts().size());
        }
        for (TestHost host : pool.hosts()) {
            homes.put(pool.startVm("vm" + (homes.size() + 1), host.name()), ownFate(host));
        }
    }

    private SimHost machine(TestHost host) {
        return pool.world().host(pool.hosts().indexOf(host));
    }

    private static Fate ownFate(TestHost host) {
        return host.member().fate(host.id());
    }

    private boolean takesVms(TestHost host) {
        return host.isRunning()
                && !machine(host).standsStill()
                && host.member().protectedIncarnation().isPresent();
    }

    private void start(UUID vm, TestHost host) throws IOException {
        if (!takesVms(host)) {
            throw new IOException(host + " may not start VMs now");
        }
        homes.put(vm, ownFate(host));
        host.startVm(vm);
    }

    private Scheduler scheduler(TestHost here) {
        return new Scheduler() {
            @Override
            public void restartVmsOf(Fate fenced) throws IOException {
                for (UUID vm : homes.keySet()) {
                    Fate home = homes.get(vm);
                    if (home.host().equals(fenced.host()) && home.incarnation() == fenced.incarnation()
                            || here.member()
                                    .fate(home.host(), home.incarnation())
                                    .isFenced()) {
                        start(vm, here);
                    }
                }
            }

            @Override
            public boolean hasVmsHere() {
                return !here.runningVms().isEmpty();
            }
        };
    }

    /** Lets the scheduler migrate the host's VMs to the first host that it can reach. */
    CompletableFuture<?> evacuate(TestHost from) {
        CompletableFuture<Void> copied = new CompletableFuture<>();
        pool.world().queue().after(Pace.MIGRATION_NANOS, () -> copied.complete(null));
        return copied.thenRun(() -> pool.hosts().stream()
                .filter(to -> to != from && takesVms(to))
                .filter(to -> pool.world()
                        .network()
                        .reaches(machine(from).index(), machine(to).index()))
                .findFirst()
                .ifPresent(to -> move(from, to)));
    }

    private void move(TestHost from, TestHost to) {
        try {
            for (UUID vm : from.runningVms()) {
                from.stopVm(vm);
                start(vm, to);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
