package dev.liveset.member.supervisor;

import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.support.Chore;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.runtime.KeyFiles;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the key file beside the statefile usable. Only a new or reinstalled host reads that file, so its loss would
 * otherwise show at the worst moment.
 */
final class KeyFileCare {
    private static final long PERIOD_NANOS = 20_000_000_000L;

    private final MemberSettings settings;
    private final MemberWorld world;
    private final Supervisor supervisor;
    private final Chore checking;
    private final AtomicBoolean isTicking = new AtomicBoolean();

    /** Only a join may replace a file of another stage of a key change. Otherwise the hosts would take turns at that. */
    private final AtomicBoolean hasJustJoined = new AtomicBoolean();

    /** Null while the file is sound. */
    private volatile String trouble;

    KeyFileCare(MemberSettings settings, MemberWorld world, Supervisor supervisor) {
        this.settings = settings;
        this.world = world;
        this.supervisor = supervisor;
        checking = Chore.of(world, 0, this::check);
    }

    /** A join proves this host's keys. This does not wait for the storage. */
    void onJoined() {
        if (statefile() == null) {
            trouble = null;
            return;
        }
        hasJustJoined.set(true);
        checking.request();
        if (isTicking.compareAndSet(false, true)) {
            world.schedule(PERIOD_NANOS, this::tick);
        }
    }

    /** Returns why the file is unusable and cannot be repaired. */
    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** Returns null unless the pool keeps its key beside a statefile that is a file. */
    private Path statefile() {
        boolean isKeptBeside = !settings.keyring().isGiven() && settings.keys().isPresent();
        return isKeptBeside
                ? settings.path(supervisor.pool().edition().statefile().disk())
                : null;
    }

    private void tick() {
        if (supervisor.ended().isDone()) {
            return;
        }
        // Without access, the path may lead to an empty mount point, or to the statefile of another pool.
        PoolStatus status = supervisor.view();
        if (status != null && status.statefileAccess()) {
            checking.request();
        }
        world.schedule(PERIOD_NANOS, this::tick);
    }

    private void check() {
        Path statefile = statefile();
        if (statefile == null) {
            return;
        }
        Path file = KeyFiles.beside(statefile);
        try {
            if (hasJustJoined.getAndSet(false)) {
                settings.keyring().publish(statefile);
            } else if (settings.keyring().repair(statefile)) {
                world.log()
                        .warn("The key file {} was lost, damaged or open to other users, and has been restored.", file);
            }
            trouble = null;
        } catch (IOException e) {
            if (trouble == null) {
                world.log().warn("The key file {} cannot be restored: {}.", file, IoReason.of(e));
            }
            trouble = "The key file " + file + " is unusable, and this host cannot restore it (" + IoReason.of(e)
                    + "), so a new or reinstalled host cannot join.";
        }
    }
}
