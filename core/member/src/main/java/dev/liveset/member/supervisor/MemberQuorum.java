package dev.liveset.member.supervisor;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.lifecycle.StepDown;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.observer.Fate;
import dev.liveset.quorum.LivesetQuorum;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Answers from what the member's current agent has published, and never waits for it. Listeners and waiters poll, because
 * a mastership also ends when its agent hangs and sends no event.
 */
public final class MemberQuorum implements LivesetQuorum {
    private static final long POLL_NANOS = 50_000_000;

    /** In a pool without epochs, two agents can use the same number. */
    private record Mastership(RunningAgent agent, long number) {}

    private final Supervisor supervisor;
    private final MemberWorld world;
    private final ProcedureRunner procedures;
    private final Map<Consumer<Boolean>, Watch> watches = new ConcurrentHashMap<>();

    public MemberQuorum(Supervisor supervisor, MemberWorld world) {
        procedures = new ProcedureRunner(supervisor, world, () -> true); // Stepping down does not depend on VMs.
        this.supervisor = supervisor;
        this.world = world;
    }

    /** Returns all hosts of the pool, or none until the statefile has been read. */
    public Set<UUID> hosts() {
        PoolConfig pool = supervisor.pool();
        return pool == null ? Set.of() : uuids(pool, pool.countedHosts());
    }

    @Override
    public Set<UUID> live() {
        PoolStatus view = supervisor.view();
        return view == null ? Set.of() : uuids(supervisor.pool(), view.liveset());
    }

    private static Set<UUID> uuids(PoolConfig pool, long hosts) {
        Set<UUID> ids = new LinkedHashSet<>();
        pool.idsOf(hosts).forEach(id -> ids.add(id.uuid()));
        return Collections.unmodifiableSet(ids);
    }

    @Override
    public Optional<UUID> master() {
        RunningAgent agent = supervisor.agent();
        PoolStatus status = agent == null ? null : agent.online();
        if (status == null || status.master() == status.host() && agent.host().mastership() < 0) {
            return Optional.empty();
        }
        return Optional.ofNullable(agent.pool().idOf(status.master())).map(HostId::uuid);
    }

    /** Returns null unless this host is master. */
    private Mastership mastership() {
        RunningAgent agent = supervisor.agent();
        long number = agent == null ? 0 : agent.host().mastership();
        return number > 0 ? new Mastership(agent, number) : null;
    }

    @Override
    public boolean isMaster() {
        return mastership() != null;
    }

    @Override
    public OptionalLong epoch() {
        RunningAgent agent = supervisor.agent();
        if (agent != null && !agent.host().managesVms()) {
            throw new IllegalStateException(
                    "a pool that leaves its VMs to the application has no epochs; ask isMaster(),"
                            + " or build its members with withoutVms() or vms(...)");
        }
        Mastership own = mastership();
        return own == null ? OptionalLong.empty() : OptionalLong.of(own.number);
    }

    @Override
    public CompletableFuture<Boolean> whenMaster(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("the time to wait cannot be negative, but it is " + limit);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        awaitElection(result, world.nanoTime() + TimeUnit.NANOSECONDS.convert(limit));
        return world.forApplication(result);
    }

    private void awaitElection(CompletableFuture<Boolean> result, long deadlineNanos) {
        if (isMaster()) {
            result.complete(true);
        } else if (supervisor.ended().isDone()) {
            var unused = supervisor
                    .joined()
                    .whenComplete((any, failure) -> result.completeExceptionally(
                            failure != null
                                    ? failure
                                    : new LivesetException(
                                            LivesetException.Code.INVALID_LOCALHOST_STATE,
                                            "The member has ended, so this host cannot become master.")));
        } else if (world.nanoTime() - deadlineNanos >= 0) {
            result.complete(false);
        } else if (!result.isDone()) {
            world.schedule(POLL_NANOS, () -> awaitElection(result, deadlineNanos));
        }
    }

    @Override
    public CompletableFuture<Void> stepDown() {
        if (supervisor.ended().isDone()) {
            return world.forApplication(CompletableFuture.completedFuture(null));
        }
        return world.forApplication(procedures.run(new StepDown(world.nanoTime())));
    }

    @Override
    public void addMasterListener(Consumer<Boolean> listener) {
        Watch watch = new Watch(Objects.requireNonNull(listener, "listener"));
        if (watches.putIfAbsent(listener, watch) == null) {
            world.schedule(0, watch);
        }
    }

    @Override
    public void removeMasterListener(Consumer<Boolean> listener) {
        watches.remove(Objects.requireNonNull(listener, "listener"));
    }

    /** Each listener has its own task, so one that blocks delays no other. */
    private final class Watch implements Runnable {
        private final Consumer<Boolean> listener;
        /** The mastership that the listener takes to be in effect, or null. */
        private Mastership told;

        Watch(Consumer<Boolean> listener) {
            this.listener = listener;
        }

        @Override
        public void run() {
            if (watches.get(listener) != this) {
                return;
            }
            Mastership now = mastership();
            if (!Objects.equals(now, told)) {
                told = told == null ? now : null;
                tell(told != null);
            }
            if (told == null && supervisor.ended().isDone()) {
                watches.remove(listener, this);
            } else {
                world.schedule(POLL_NANOS, this);
            }
        }

        private void tell(boolean isMaster) {
            try {
                listener.accept(isMaster);
            } catch (Exception | Error e) {
                supervisor.report("A master listener has failed", e);
            }
        }
    }

    @Override
    public Fate fate(UUID host) {
        RunningAgent agent = supervisor.agent();
        return agent == null ? unknown(host, 0) : agent.host().fate(host);
    }

    @Override
    public Fate fate(UUID host, long incarnation) {
        RunningAgent agent = supervisor.agent();
        return agent == null ? unknown(host, incarnation) : agent.host().fate(host, incarnation);
    }

    private static Fate unknown(UUID host, long incarnation) {
        return new Fate(host, incarnation, Fate.Kind.UNKNOWN, "The host that was asked has not joined the pool yet.");
    }
}
