package dev.liveset.replay;

import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.HostAgent;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.runtime.RecorderMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** An agent whose recording is written at once, by the thread that steps it. */
public final class RecordedAgent implements AutoCloseable {
    private final RecordingFiles files;
    private final SegmentWriter segments;

    /** @param fileNanos after this time another file begins */
    public RecordedAgent(
            Path directory,
            HostAgent agent,
            AgentConfig config,
            RecoverySettings settings,
            boolean keepsVms,
            RecorderMode mode,
            long fileNanos) {
        files = new RecordingFiles(directory, config.incarnation());
        SegmentSink taker = new SegmentSink() {
            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void take(Segment segment) {
                write(segment);
            }

            @Override
            public boolean wantsFile() {
                return false;
            }
        };
        HostRecorder.Subject subject =
                new HostRecorder.Subject(agent, config, settings, keepsVms, SearchingPlanner.class.getName(), "");
        segments = new SegmentWriter(subject, mode == RecorderMode.EVERYTHING, taker, fileNanos, () -> 0, trouble -> {
            throw new AssertionError(trouble);
        });
    }

    public List<Effect> step(long nowNanos, Event event) {
        return segments.step(nowNanos, event);
    }

    private void write(Segment segment) {
        try {
            files.write(segment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        write(segments.end());
        files.close();
    }
}
