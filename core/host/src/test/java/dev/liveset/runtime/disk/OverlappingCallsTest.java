package dev.liveset.runtime.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A {@link DeadlineVdi} that several threads call. */
@Timeout(60)
class OverlappingCallsTest {
    private final HeldDisk disk = new HeldDisk(3);
    private final AtomicInteger threads = new AtomicInteger();
    private final DeadlineVdi timed = new DeadlineVdi(
            () -> {
                threads.incrementAndGet();
                return new ParkingThread("disk");
            },
            disk,
            60_000_000_000L);
    private Thread lastCaller;

    /** Starts to write the offset's own number there, and waits until the disk holds that call. */
    private FutureTask<Void> heldWrite(int offset) throws InterruptedException {
        disk.holdsFrom = 1;
        FutureTask<Void> write = new FutureTask<>(() -> {
            timed.write(offset, ByteBuffer.wrap(new byte[] {(byte) offset}));
            return null;
        });
        lastCaller = new Thread(write);
        lastCaller.start();
        disk.held.acquire();
        return write;
    }

    @Test
    void shouldGiveEachCallItsOwnBufferAndUseTheThreadsAgain() throws Exception {
        try (timed) {
            List<FutureTask<Void>> writes = List.of(heldWrite(1), heldWrite(2));
            timed.write(0, ByteBuffer.wrap(new byte[] {9}));
            assertFalse(timed.isHanging());
            disk.outcome.complete(null);
            for (FutureTask<Void> write : writes) {
                write.get();
            }
            ByteBuffer found = ByteBuffer.allocate(3);
            timed.read(0, found);
            assertArrayEquals(new byte[] {9, 1, 2}, found.array());
            assertEquals(3, threads.get());
        }
    }

    @Test
    void shouldRefuseNewCallsOnceOneIsGivenUpAndCloseAfterTheLast() throws Exception {
        FutureTask<Void> patient = heldWrite(1);
        FutureTask<Void> givenUp = heldWrite(2);
        lastCaller.interrupt(); // This ends the wait as the deadline would.
        assertInstanceOf(
                IOException.class,
                assertThrows(ExecutionException.class, givenUp::get).getCause());
        assertTrue(timed.isWriting());
        assertThrows(IOException.class, () -> timed.read(0, ByteBuffer.allocate(1)));

        timed.close();
        assertFalse(disk.closed.isDone());
        disk.outcome.complete(null);
        patient.get();
        disk.closed.get();
        assertFalse(timed.isWriting());
    }

    @Test
    void shouldKeepASecondOwnerOffASerialDiskDuringACall() throws Exception {
        disk.isConcurrent = false;
        FutureTask<Void> write = heldWrite(1);
        try (timed;
                DeadlineVdi impatient = timed.share(() -> new ParkingThread("next"), 50_000_000L)) {
            assertThrows(IOException.class, () -> impatient.write(0, ByteBuffer.wrap(new byte[] {9})));
            disk.outcome.complete(null);
            write.get();
        }
        disk.closed.get();
    }

    @Test
    void shouldLeaveASharedDiskOpenForItsLastOwner() throws Exception {
        try (DeadlineVdi next = timed.share(() -> new ParkingThread("next"), 60_000_000_000L)) {
            timed.close();
            next.write(0, ByteBuffer.wrap(new byte[] {9}));
            assertFalse(disk.closed.isDone());
        }
        disk.closed.get();
        assertNull(timed.share(() -> new ParkingThread("late"), 1));
    }

    @Test
    void shouldAllowConcurrentCallsOnlyIfItsDiskDoes() {
        try (timed) {
            assertTrue(timed.allowsConcurrentCalls());
            disk.isConcurrent = false;
            assertFalse(timed.allowsConcurrentCalls());
        }
    }
}
