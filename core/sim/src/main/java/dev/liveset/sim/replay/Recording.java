package dev.liveset.sim.replay;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.HostAgent;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.replay.Blocks;
import dev.liveset.replay.DecisionDigest;
import dev.liveset.replay.Opening;
import dev.liveset.replay.RecordingFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A file in which a host recorded the state of its agent and the next few minutes of input. Replaying it repeats the
 * host's decisions, for example to find out why the host was reset. See
 * <a href="{@docRoot}/manual/MONITORING.html">MONITORING</a>.
 *
 * <p>This class can also read all the input in a recording from an earlier release. However, only the release that
 * wrote a recording can repeat the host's decisions; see {@link #canCheckDecisions}.
 */
@NullMarked
public final class Recording {
    private static final long MOST_BYTES = 256L << 20;

    /** Observes each step of a replay. */
    @FunctionalInterface
    public interface Watcher {
        /**
         * Called after each step of the agent.
         *
         * @param at the wall-clock time of the original step
         * @param effects the actions that the step decided on; valid only until the next step, and always empty unless
         *     {@link Recording#canCheckDecisions} is true
         */
        void onStep(Instant at, Event event, List<Effect> effects);
    }

    /**
     * The result of a replay.
     *
     * @param steps the number of steps whose decisions matched the recording; 0 if none could be checked
     * @param end the time at which the replay ended
     * @param differs the input of the first step whose decisions differed, or null if none was found
     * @param failure the exception that a step threw, as it did on the host, or null if there was none
     */
    public record Outcome(
            long steps,
            Instant end,
            @Nullable Event differs,
            @Nullable Throwable failure) {}

    private final Path path;
    private final Opening opening;
    private final boolean isOlder;
    private final ByteBuffer state;
    private final ByteBuffer blocks;

    private Recording(Path path, Opening opening, boolean isOlder, ByteBuffer state, ByteBuffer blocks) {
        this.path = path;
        this.opening = opening;
        this.isOlder = isOlder;
        this.state = state;
        this.blocks = blocks;
    }

    /**
     * Returns the recordings of the most recent run of the host's agent in the given state directory, oldest first. The
     * list is empty if there are none.
     */
    public static List<Path> ofLastLife(Path stateDirectory) throws IOException {
        List<RecordingFiles.Named> all = RecordingFiles.in(stateDirectory);
        return all.stream()
                .filter(one -> one.start() == all.get(all.size() - 1).start())
                .map(RecordingFiles.Named::path)
                .toList();
    }

    /**
     * Reads a recording from a file.
     *
     * @throws LivesetException if the file is not a recording, or if a later release wrote it in a form that this
     *     release does not know
     */
    public static Recording read(Path path) throws IOException {
        long most = Math.min(MOST_BYTES, Runtime.getRuntime().maxMemory() / 2);
        if (Files.size(path) > most) {
            throw invalid(path + " is too large for a recording; the limit is " + (most >> 20) + " MiB.");
        }
        if (!Files.isRegularFile(path)) {
            throw invalid(path + " is not a regular file; copy the recording into one.");
        }
        ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(path)).order(ByteOrder.LITTLE_ENDIAN);
        if (file.remaining() < RecordingFiles.HEAD_BYTES || file.getLong() != RecordingFiles.MAGIC) {
            throw invalid(path + " is not a recording; a host keeps them in its state directory, as recording-*.lvr.");
        }
        int version = file.getInt();
        file.getInt();
        if (version < 1 || version > RecordingFiles.VERSION) {
            throw invalid(path + " has version " + version + " of the format, which this release does not know; use the"
                    + " release that the host has.");
        }
        ByteBuffer first = Blocks.read(file);
        if (first == null) {
            throw invalid(path + " ends before its first step; the machine was reset before the recording was saved.");
        }
        try {
            ByteBuffer head = first.slice(Integer.BYTES, first.getInt(0));
            ByteBuffer state = first.slice(Integer.BYTES + head.limit(), first.limit() - Integer.BYTES - head.limit());
            ImageReader reader = new ImageReader(head);
            Opening opening = (Opening) reader.read(null);
            return new Recording(path, opening, reader.isOlder(), state, file);
        } catch (ImageReader.OtherReleaseException e) {
            throw otherRelease(path, "another release");
        } catch (RuntimeException e) {
            throw damaged(path, e);
        }
    }

    /** Returns all recordings in the given state directory, oldest first. */
    public static List<Path> in(Path stateDirectory) throws IOException {
        return RecordingFiles.in(stateDirectory).stream()
                .map(RecordingFiles.Named::path)
                .toList();
    }

    public PoolConfig pool() {
        return opening.config().pool();
    }

    /** Returns the position, in the pool's host list, of the host that made the recording. */
    public int host() {
        return opening.config().self();
    }

    /**
     * Returns the incarnation of the host that made the recording. The incarnation is a number that increases with each
     * new start of the host.
     */
    public long incarnation() {
        return opening.config().incarnation();
    }

    /** Returns the wall-clock time at which the recording began. */
    public Instant began() {
        return Instant.ofEpochMilli(opening.wallMillis());
    }

    /**
     * Returns the class name of the custom planner that the host used, or an empty string if it used the default. A
     * replay always uses {@link SearchingPlanner}, so it may place VMs differently than a custom planner did.
     */
    public String foreignPlanner() {
        boolean isOurs = !opening.keepsVms() || opening.planner().equals(SearchingPlanner.class.getName());
        return isOurs ? "" : opening.planner();
    }

    /**
     * Returns the class name of the custom fencing policy that the host used, or an empty string if it used the pool's.
     * A replay always uses the pool's policy, so it ends at the first decision in which the two differed.
     */
    public String foreignPolicy() {
        return opening.policy();
    }

    /** Returns the version of Liveset that wrote the recording, or an empty string if the recording does not say. */
    public String release() {
        return opening.release();
    }

    /**
     * Returns whether the running release of Liveset can repeat and check the host's decisions. A recording holds only
     * a digest of each decision. Repeating the decisions therefore requires an agent with the same internal state as
     * the agent that was recorded. If the result is false, use the version that {@link #release} names to see the
     * decisions.
     *
     * @throws LivesetException if the recording is damaged
     */
    public boolean canCheckDecisions() {
        return agent() != null;
    }

    /**
     * Feeds the recorded events to a new agent and compares its decisions with the recorded ones. The replay stops at
     * the first difference, because the states diverge from there on.
     *
     * <p>If {@link #canCheckDecisions} is false, no agent runs. The watcher gets every event without effects, and the
     * outcome reports 0 matching steps and no difference.
     */
    public Outcome replay(Watcher watcher) {
        HostAgent agent = agent();
        int hosts = pool().hostCount();
        DecisionDigest decisions = new DecisionDigest(hosts);
        ByteBuffer rest = blocks.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        LastVms lastVms = new LastVms();
        long steps = 0;
        Instant at = began();
        for (ByteBuffer block = Blocks.read(rest); block != null; block = Blocks.read(rest)) {
            SegmentReader segment = new SegmentReader(hosts, block, lastVms);
            for (Event event = next(segment); event != null; event = next(segment)) {
                at = began().plus(Duration.ofNanos(segment.nowNanos() - opening.nowNanos()));
                if (agent == null) {
                    watcher.onStep(at, event, List.of());
                    continue;
                }
                List<Effect> effects;
                try {
                    effects = agent.step(segment.nowNanos(), event);
                } catch (RuntimeException | Error e) {
                    return new Outcome(steps, at, segment.isOver() ? null : event, e);
                }
                watcher.onStep(at, event, effects);
                if (segment.decisions() != decisions.of(effects)) {
                    return new Outcome(steps, at, event, null);
                }
                steps++;
            }
        }
        return new Outcome(steps, at, null, null);
    }

    private Event next(SegmentReader segment) {
        try {
            return segment.next();
        } catch (ImageReader.OtherReleaseException e) {
            throw otherRelease(path, release().isEmpty() ? "another release" : "release " + release());
        } catch (RuntimeException e) {
            throw damaged(path, e);
        }
    }

    /** Returns the agent as it was at the start of the recording, or null if that agent is of another release. */
    private HostAgent agent() {
        if (isOlder) {
            return null;
        }
        VmRecovery recovery = opening.keepsVms()
                ? new TableRecovery(opening.settings(), new SearchingPlanner())
                : new LivesetOnlyRecovery(opening.settings());
        HostAgent agent = new HostAgent(opening.config(), recovery);
        try {
            ImageReader reader = new ImageReader(state.duplicate());
            HostAgent recorded = (HostAgent) reader.read(agent);
            return reader.isOlder() ? null : recorded;
        } catch (ImageReader.OtherReleaseException e) {
            return null;
        } catch (RuntimeException e) {
            throw damaged(path, e);
        }
    }

    private static LivesetException otherRelease(Path path, String release) {
        String here = Opening.thisRelease();
        return invalid(path + " was written by " + release + " and holds data that is unknown to this release"
                + (here.isEmpty() ? "" : " (" + here + ")") + "; replay it with the release that wrote it.");
    }

    private static LivesetException damaged(Path path, RuntimeException e) {
        return new LivesetException(Code.INVALID_CONFIG, path + " is damaged and cannot be replayed.", e);
    }
}
