package dev.liveset.member.supervisor;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.StatefileMove;
import dev.liveset.member.support.Call;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.NewStatefiles;
import dev.liveset.member.support.NewStatefiles.Disk;
import dev.liveset.member.support.Tasks;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Formats a disk, and takes the pool there (EDITIONS.md, "Moving the statefile"). Both steps share one turn of the
 * editor, so that a repeated call cannot format a disk which the hosts have begun to use.
 */
public final class StatefileChanges {
    /** A host checks only once a second whether its file still exists. */
    private static final long NOTICE_NANOS = 3_000_000_000L;

    private final PoolEditor editor;
    private final Supervisor supervisor;
    private final MemberSettings settings;
    private final MemberWorld world;
    private final Tasks tasks;
    private final NewStatefiles disks;

    public StatefileChanges(PoolEditor editor, Supervisor supervisor, MemberSettings settings, MemberWorld world) {
        this.editor = editor;
        this.supervisor = supervisor;
        this.settings = settings;
        this.world = world;
        tasks = new Tasks(world);
        disks = world.newStatefiles(settings);
    }

    /** @param onBegin runs if the pool is not there already, and perhaps more than once */
    public CompletableFuture<Void> move(String location, int maxVms, Runnable onBegin) {
        Predicate<StatefilePlace> isWanted =
                place -> place != null && place.disk().equals(location) && (maxVms == 0 || maxVms == place.maxVms());
        return editor.enqueue(call -> finishOtherChange(call, isWanted, onBegin).thenCompose(any -> {
            if (isWanted.test(supervisor.pool().edition().statefile())) {
                return CompletableFuture.completedFuture(null);
            }
            return tasks.call(() -> formatForMove(location, maxVms))
                    .thenCompose(disk -> editor.apply(call, onBegin, now -> now.withStatefile(disk.place())));
        }));
    }

    /** An unfinished move to the wanted disk continues. Any other change is finished or reverted. */
    private CompletableFuture<Void> finishOtherChange(
            Call<?> call, Predicate<StatefilePlace> isWanted, Runnable onBegin) {
        return editor.apply(call, onBegin, now -> {
            StatefilePlace mirror = now.edition().mirror();
            return isWanted.test(mirror) ? now.withStatefile(mirror) : now;
        });
    }

    private Disk formatForMove(String location, int maxVms) throws IOException {
        PoolConfig pool = supervisor.pool();
        try (StatefileVdi from = settings.open(world, pool.edition().statefile().disk())) {
            int present = StatefileMove.maxVms(from, pool, settings.keys());
            int room = maxVms == 0 ? present : maxVms;
            StatefileMove.requireRoom(present, room);
            return disks.format(
                    pool,
                    new StatefilePlace(location, room),
                    to -> StatefileMove.prepare(from, to, pool, room, settings.keys()));
        }
    }

    public CompletableFuture<Void> replace(String location, int maxVms, boolean neverReturns) {
        return editor.enqueue(call -> {
            long cycleNanos = editor.requireOnline().pool().timings().statefileIntervalNanos();
            return tasks.until(editor::lacksStatefile, NOTICE_NANOS + 2 * cycleNanos)
                    .thenCompose(isLost -> {
                        if (!isLost) {
                            throw invalid("This host has the statefile, so it need not be replaced. Move it instead.");
                        }
                        return tasks.begin(() -> replaceLost(call, location, maxVms, neverReturns));
                    });
        });
    }

    private CompletableFuture<Void> replaceLost(Call<?> call, String location, int maxVms, boolean neverReturns) {
        RunningAgent agent = editor.requireOnline();
        PoolConfig pool = agent.pool();
        int present = Math.max(
                pool.edition().statefile().maxVms(), agent.host().requests().lastMaxVms());
        int room = maxVms == 0 ? present : maxVms;
        if (room == 0) {
            throw invalid("This host does not know how many VMs the lost statefile had room for. Give that number.");
        }
        StatefileMove.requireRoom(present, room);
        // Ask before the new file exists, because it may have the path of the old one.
        boolean isGone = neverReturns || (pool.edition().mirror() == null && disks.wasDeleted(pool));
        boolean needsCompact = agent.host().requests().needsCompactDisk();
        PoolEditor.commit(call);
        return tasks.call(() -> disks.format(
                        pool,
                        new StatefilePlace(location, room),
                        to -> StatefileMove.prepareReplacement(to, pool, room, settings.keys(), needsCompact)))
                .thenCompose(disk -> tasks.begin(() -> editor.switchTo(call, disk.place(), isGone))
                        .exceptionallyCompose(failure -> discardIfRefused(disk, failure)));
    }

    /** At the old path, hosts would start on the new file with an empty pool. Only a refusal proves that none uses it. */
    private CompletableFuture<Void> discardIfRefused(Disk disk, Throwable failure) {
        boolean isRefused =
                Tasks.cause(failure) instanceof LivesetException e && e.code() == LivesetException.Code.INVALID_CONFIG;
        return tasks.call(() -> {
                    if (isRefused) {
                        disks.discard(disk);
                    }
                    return null;
                })
                .thenCompose(any -> CompletableFuture.failedFuture(failure));
    }
}
