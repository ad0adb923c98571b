package dev.liveset.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.Phase;
import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.TimingPresets;
import dev.liveset.agent.PoolStatus;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileStore;
import dev.liveset.recovery.PoolTable;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Host 0 of three loses its handle, and the disk's name then leads to {@link #mounted}. */
class ReopeningVdiTest {
    private static final long STEP_NANOS = DiskSearch.STEP_MILLIS * 1_000_000;

    private final List<Handle> handles = new ArrayList<>();
    private final List<BooleanSupplier> threads = new ArrayList<>();
    private PoolConfig pool = pool("a");
    private DiskRecognizer recognizer;
    private StatefileVdi disk;
    private byte[] original;
    private byte[] mounted;
    private boolean mountHangs;
    private int mounts;
    private long nowNanos;
    private int sequence;
    private String failure;

    private final class Handle implements StatefileVdi {
        final byte[] bytes;
        boolean isStale;
        boolean hangs;
        boolean isClosed;

        Handle(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public long sizeBytes() {
            return bytes.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            pass();
            into.put(bytes, (int) offset, into.remaining());
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            pass();
            from.get(bytes, (int) offset, from.remaining());
        }

        private void pass() throws IOException {
            nowNanos += hangs ? pool.longestWatchdogNanos() : 0;
            if (isStale || hangs) {
                throw new IOException("Stale file handle");
            }
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private static PoolConfig pool(String generation) {
        List<HostConfig> hosts = Stream.of("1", "2", "3")
                .map(digit -> new HostConfig(new HostId(digit.repeat(32)), "h" + digit, List.of()))
                .toList();
        return new PoolConfig(
                "Lab", new Generation(generation.repeat(32)), hosts, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
    }

    private byte[] format(PoolConfig of, PoolState state) throws IOException {
        byte[] bytes = new byte[(int) StatefileFormat.sizeBytes(of, 10)];
        StatefileFormat.format(new Handle(bytes), of, 10, PoolKeys.none());
        try (StatefileStore store = new StatefileStore(new PoolCodec(of, 0), 1, new Handle(bytes))) {
            store.writeGlobal(state, StatefileStore.KEEP_MASTER);
        }
        for (int host = 0; host < 3; host++) {
            write(of, host, new Handle(bytes));
        }
        return bytes;
    }

    private HostSection write(PoolConfig of, int host, StatefileVdi to) throws IOException {
        HostSection section = new HostSection();
        section.incarnation = 1;
        section.sequence = ++sequence;
        section.longSequence = sequence;
        try (StatefileStore store = new StatefileStore(new PoolCodec(of, host), 1, to)) {
            store.writeSection(section);
        }
        return section;
    }

    private Handle open() {
        Handle handle = new Handle(mounted);
        handle.hangs = mountHangs;
        handles.add(handle);
        return handle;
    }

    /** Returns a snapshot from just before this host's last write. */
    private byte[] runAndLoseTheHandle() throws IOException {
        original = format(pool, PoolState.ACTIVE);
        mounted = original;
        recognizer = new DiskRecognizer(pool, 0, PoolKeys.none());
        recognizer.takeMembersFrom(() -> new PoolStatus(
                0,
                Phase.STARTED,
                PoolState.ACTIVE,
                7,
                7,
                7,
                0,
                0,
                false,
                true,
                0,
                true,
                0,
                0,
                PoolTable.EMPTY,
                List.of(),
                true));
        DiskSearch search =
                new DiskSearch(pool, this::open, recognizer, () -> mounts, DeadlineVdi::closeQuietly, () -> nowNanos);
        disk = new ReopeningVdi(open(), search, threads::add);
        byte[] snapshot = original.clone();
        recognizer.onWritten(write(pool, 0, disk));
        handles.get(0).isStale = true;
        return snapshot;
    }

    private interface Peers {
        void act() throws IOException;
    }

    private void lackStatefile(int... hosts) {
        for (int host : hosts) {
            recognizer.onHeartbeat(host, false);
        }
    }

    private void use(byte[] bytes, int host) throws IOException {
        write(pool, host, new Handle(bytes));
        recognizer.onHeartbeat(host, true);
    }

    private boolean recoversWithin(int seconds, Peers peers) throws IOException {
        for (long end = nowNanos + seconds * 1_000_000_000L; nowNanos < end; nowNanos += STEP_NANOS) {
            try {
                disk.read(0, ByteBuffer.allocate(StatefileVdi.ALIGNMENT_BYTES));
                return true;
            } catch (IOException e) {
                failure = e.getMessage();
            }
            peers.act();
            threads.removeIf(thread -> !thread.getAsBoolean());
        }
        return false;
    }

    private void assertRefused(String why, Peers peers) throws IOException {
        byte[] before = mounted.clone();
        assertFalse(recoversWithin(10, peers));
        assertTrue(failure.startsWith("Stale file handle") && failure.contains(why), failure);
        assertEquals(ByteBuffer.wrap(before), ByteBuffer.wrap(mounted));
    }

    @Test
    void shouldUseARemountedStatefileAndLeaveNothingElseOpen() throws IOException {
        runAndLoseTheHandle();
        assertTrue(recoversWithin(3, () -> lackStatefile(1, 2)));
        threads.removeIf(thread -> !thread.getAsBoolean());
        assertEquals(List.of(), threads);
        assertEquals(1, handles.stream().filter(handle -> !handle.isClosed).count());
    }

    @Test
    void shouldUseItWhenAnotherHostIsBackOnItFirst() throws IOException {
        runAndLoseTheHandle();
        assertTrue(recoversWithin(3, () -> {
            use(original, 1);
            lackStatefile(2);
        }));
    }

    @Test
    void shouldRefuseARestoredSnapshotUntilTheOriginalIsBack() throws IOException {
        mounted = runAndLoseTheHandle();
        assertRefused("older copy", () -> lackStatefile(1, 2));
        mounted = original;
        assertTrue(recoversWithin(5, () -> lackStatefile(1, 2)));
    }

    @Test
    void shouldFollowAllOtherMembersToARestoredSnapshot() throws IOException {
        mounted = runAndLoseTheHandle();
        assertTrue(recoversWithin(3, () -> {
            use(mounted, 1);
            use(mounted, 2);
        }));
    }

    @Test
    void shouldRefuseACloneWhileAMemberUsesTheOriginal() throws IOException {
        runAndLoseTheHandle();
        mounted = original.clone();
        assertRefused("does not show what h3 writes", () -> {
            lackStatefile(1);
            use(original, 2);
        });
    }

    @Test
    void shouldNotRelyOnWhatASilentMemberSaidEarlier() throws IOException {
        runAndLoseTheHandle();
        lackStatefile(1, 2);
        assertRefused("h3 is silent", () -> lackStatefile(1));
    }

    @Test
    void shouldNeedOnlyAMajorityUnderTheMajorityPolicy() throws IOException {
        pool = pool.withPolicy(PoolConfig.Policy.MAJORITY);
        runAndLoseTheHandle();
        assertRefused("h2 is silent", () -> {});
        assertTrue(recoversWithin(3, () -> lackStatefile(1)));
    }

    @Test
    void shouldRefuseAnotherPoolsDiskAndABlankOrUnusedOne() throws IOException {
        runAndLoseTheHandle();
        for (byte[] other :
                List.of(format(pool("b"), PoolState.ACTIVE), new byte[original.length], format(pool, PoolState.INIT))) {
            mounted = other;
            assertRefused("not the statefile of this pool", () -> lackStatefile(1, 2));
        }
    }

    @Test
    void shouldLeaveFewHungThreadsBehindAndStillNoticeANewMountAtOnce() throws IOException {
        runAndLoseTheHandle();
        mountHangs = true;
        assertFalse(recoversWithin(3600, () -> lackStatefile(1, 2)));
        assertTrue(handles.size() <= 10, handles.size() + " handles");
        mountHangs = false;
        mounts++;
        assertTrue(recoversWithin(1, () -> lackStatefile(1, 2)));
    }
}
