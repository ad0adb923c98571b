package dev.liveset.member;

import dev.liveset.LivesetException;
import dev.liveset.member.update.UpdateCalls;
import dev.liveset.member.update.UpdateLease;
import dev.liveset.member.update.UpdateOptions;
import dev.liveset.member.update.UpdatePlanner;
import dev.liveset.member.update.UpdateRun;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Takes one host at a time through a maintenance, your patches, a reboot and the return of its VMs. It plans first, and
 * stops at the first failure of a step or of any host. It waits for a backup however long that takes. See
 * <a href="{@docRoot}/manual/EMBEDDING.html#patch-all-hosts">EMBEDDING</a>.
 *
 * <p>The pool {@linkplain PoolView#update knows of the update}, and refuses a second one meanwhile. For 24 hours after
 * an update has stopped, one with the same {@linkplain #named name} resumes it, and skips the hosts that are done.
 *
 * <p>Give it a {@linkplain PoolClient#builder client of all hosts}. Through a member, or the client of one host, that
 * host goes last, and its reboot {@linkplain UpdateResult.Outcome#OWN_HOST_REBOOTS ends the update}. Not thread-safe.
 */
@NullMarked
public final class RollingUpdate {
    private final Pool pool;
    private final Patcher patcher;
    private final UpdateOptions options = new UpdateOptions();

    private RollingUpdate(Pool pool, Patcher patcher) {
        this.pool = Objects.requireNonNull(pool, "pool");
        this.patcher = Objects.requireNonNull(patcher, "patcher");
    }

    /** Returns an update of all hosts, except those that are in maintenance on purpose. */
    public static RollingUpdate of(Pool pool, Patcher patcher) {
        return new RollingUpdate(pool, patcher);
    }

    /**
     * Updates only these hosts, in this order. One that is in maintenance comes back afterwards.
     *
     * @throws IllegalArgumentException if the list is empty
     */
    public RollingUpdate hosts(List<UUID> hosts) {
        if (hosts.isEmpty()) {
            throw new IllegalArgumentException("an update needs at least one host");
        }
        options.hosts = hosts.stream().distinct().toList();
        return this;
    }

    /** Names what is installed, such as a ticket or a version, so that an update with another name skips no host. */
    public RollingUpdate named(String name) {
        options.nameHash = Objects.requireNonNull(name, "name").hashCode();
        return this;
    }

    /** Goes ahead although the pool misses its failure target during a maintenance. */
    public RollingUpdate anyway() {
        options.maintenance = options.maintenance.withAnyway(true);
        return this;
    }

    /** <b>Cuts the power</b> of a guest that must stop, and is paused or does not shut down in time. */
    public RollingUpdate force() {
        options.maintenance = options.maintenance.withForce(true);
        return this;
    }

    /** Reboots no host. */
    public RollingUpdate withoutReboot() {
        options.reboots = false;
        return this;
    }

    /**
     * Lets a pool without live migration shut its VMs down and start them on other hosts, perhaps several times.
     * Otherwise the update refuses, unless each such VM has the setting {@code maintenance=restart}.
     */
    public RollingUpdate allowRestarts() {
        options.allowsRestarts = true;
        return this;
    }

    /** Lets a reboot take down running guests that are not in the pool. */
    public RollingUpdate stopOtherGuests() {
        options.stopsOtherGuests = true;
        return this;
    }

    /** Sets a listener that gets the plan from {@link #run}, before any host is touched. */
    public RollingUpdate onPlan(Consumer<UpdatePlan> listener) {
        options.onPlan = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /** Sets a listener that {@link #run} calls on its own thread. The update waits for it. */
    public RollingUpdate onProgress(Consumer<UpdateProgress> listener) {
        options.onProgress = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Makes all checks, and changes nothing. It blocks.
     *
     * @throws LivesetException if the pool cannot be seen, or does not have a host that was named
     */
    public UpdatePlan plan() throws InterruptedException {
        return new UpdatePlanner(new UpdateCalls(pool), patcher, options).plan();
    }

    /**
     * Plans the update and carries it out. It blocks, and in the test kit it lets virtual time pass. To stop it,
     * interrupt the thread: it then returns with the thread's interrupt status set.
     */
    public UpdateResult run() {
        return new UpdateRun(new UpdateCalls(pool), options).run(patcher);
    }

    /**
     * Checks a member's host after its reboot has {@linkplain UpdateResult.Outcome#OWN_HOST_REBOOTS ended an update}. Call
     * it after {@link Member#rejoin}. It blocks until the host has joined, and its VMs are back. If the host fails a
     * check, the pool shows the update as stopped there.
     */
    public static UpdateResult finish(Member member) {
        return new UpdateRun(new UpdateCalls(member), new UpdateOptions()).finish(member);
    }

    /**
     * Makes the pool forget its unfinished update, so that the next one begins afresh. If that update is still running,
     * it stops before its next step. No maintenance is ended.
     *
     * @throws LivesetException if the pool cannot be seen, or does not store the change
     */
    public static void forget(Pool pool) throws InterruptedException {
        UpdateLease.forget(new UpdateCalls(pool));
    }
}
