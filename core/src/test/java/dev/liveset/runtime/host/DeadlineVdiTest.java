package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.LivesetException;
import dev.liveset.runtime.disk.DeadlineVdi;
import dev.liveset.runtime.disk.ParkingThread;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DeadlineVdiTest {
    @Test
    void shouldGiveUpACallThatHangsAndKeepItsLateResultFromTheCaller() {
        CompletableFuture<Void> returns = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        StatefileVdi hanging = new StatefileVdi() {
            @Override
            public long sizeBytes() {
                return calls.incrementAndGet();
            }

            @Override
            public void read(long offset, ByteBuffer into) {
                calls.incrementAndGet();
                returns.join();
                into.put((byte) 1);
            }

            @Override
            public void write(long offset, ByteBuffer from) {
                calls.incrementAndGet();
            }

            @Override
            public void close() {
                closed.complete(null);
            }
        };
        DeadlineVdi disk = new DeadlineVdi(() -> new ParkingThread("disk"), hanging, 20_000_000);
        ByteBuffer page = ByteBuffer.allocate(4096);

        assertThrows(IOException.class, () -> disk.read(0, page));
        assertThrows(IOException.class, () -> disk.write(0, page));
        disk.close();
        returns.complete(null);
        closed.join();

        assertEquals(1, calls.get());
        assertEquals(0, page.get(0));
    }

    @Test
    void shouldOpenTheDiskAgainUntilThatWorks() throws IOException {
        AtomicInteger opens = new AtomicInteger();
        try (DeadlineVdi disk = new DeadlineVdi(
                () -> new ParkingThread("disk"),
                () -> {
                    if (opens.incrementAndGet() == 1) {
                        throw new LivesetException(LivesetException.Code.CANNOT_ACCESS_STATEFILE, "It is not there.");
                    }
                    return new ChangeFixture.Disk();
                },
                50_000_000_000L)) {
            assertThrows(IOException.class, disk::sizeBytes);
            disk.write(4096, ByteBuffer.allocate(8192).put(5000, (byte) 7));
            ByteBuffer back = ByteBuffer.allocate(8192);
            disk.read(4096, back);

            assertEquals(7, back.get(5000));
            assertEquals(2, opens.get());
        }
    }
}
