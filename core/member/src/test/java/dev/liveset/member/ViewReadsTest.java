package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a view costs the statefile. */
@Tag("slow")
@Timeout(90)
class ViewReadsTest {
    private static final UUID VM = new UUID(0, 7);

    private final AtomicInteger regionReads = new AtomicInteger();
    private volatile long readNanos;

    /** Counts and slows only the member's own reads, so that the agent stays healthy. */
    private final class WatchedDisk implements StatefileVdi {
        private final StatefileVdi disk;

        WatchedDisk(String place) {
            disk = FileStatefileVdi.open(Path.of(place));
        }

        @Override
        public long sizeBytes() throws IOException {
            return disk.sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            if (Thread.currentThread().getName().equals("liveset-member-task")) {
                regionReads.addAndGet(offset > 0 ? 1 : 0);
                for (long due = System.nanoTime() + readNanos; due - System.nanoTime() > 0; ) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
            }
            disk.read(offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            disk.write(offset, from);
        }

        @Override
        public void close() throws IOException {
            disk.close();
        }
    }

    @Test
    void shouldReadOnlyWhatHasChangedAndWaitForADiskThatKeepsAnswering(@TempDir Path root) throws Exception {
        try (Member member = new TestMachine(root, "h1", new UUID(1, 1))
                .builder()
                .createIfMissing("p", TestMachine.TIMINGS, 10)
                .statefiles(WatchedDisk::new)
                .join()
                .get()) {
            member.operations().enableHa(true).get().orThrow();
            member.operations()
                    .protect(VmSpec.builder(VM, "db").memoryMib(64).build())
                    .get()
                    .orThrow();
            member.operations().start(VM).done().get().orThrow();
            for (int quiet = 0; quiet < 20; quiet = regionReads.getAndSet(0) == 0 ? quiet + 1 : 0) {
                assertEquals(
                        VmView.State.RUNNING,
                        member.view().get().vm(VM).orElseThrow().state());
            }

            member.operations().stop(VM).done().get().orThrow();
            readNanos = 900_000_000L;
            PoolView slow = member.view().get();
            readNanos = 0;
            assertFalse(slow.isStale());
            assertEquals(
                    VmView.State.STOPPED,
                    member.view().get().vm(VM).orElseThrow().state());
        }
    }
}
