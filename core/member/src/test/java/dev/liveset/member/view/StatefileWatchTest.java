package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.member.Problem;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatefileWatchTest {
    private long nowNanos;
    private Runnable duringRead = () -> {};
    private final StatefileWatch watch = new StatefileWatch(() -> nowNanos);
    private final StatefileVdi disk = watch.watch(new StatefileVdi() {
        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            duringRead.run();
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            throw new IOException("it is full");
        }

        @Override
        public String warning() {
            return "Space runs out. Free some.";
        }

        @Override
        public void close() {}
    });

    private List<String> shown() {
        return watch.problems(0).stream().map(Problem::message).toList();
    }

    @Test
    void shouldShowADiskOfAnEarlierAgentOnlyIfItIsStillUsed() {
        assertThrows(IOException.class, () -> disk.write(0, ByteBuffer.allocate(0)));
        watch.onNewAgent();
        assertEquals(List.of(), shown());

        assertThrows(IOException.class, () -> disk.write(0, ByteBuffer.allocate(0)));
        assertEquals(List.of("This host cannot access the statefile: it is full."), shown());
    }

    @Test
    void shouldShowAFailedWriteAlthoughReadsSucceed() throws IOException {
        assertThrows(IOException.class, () -> disk.write(0, ByteBuffer.allocate(0)));
        disk.read(0, ByteBuffer.allocate(0));
        assertEquals(List.of("This host cannot access the statefile: it is full."), shown());
        nowNanos += TimeUnit.SECONDS.toNanos(6);
        assertEquals(List.of(), shown());
    }

    @Test
    void shouldShowARequestThatHangs() throws IOException {
        duringRead = () -> {
            nowNanos += TimeUnit.SECONDS.toNanos(6);
            assertEquals(List.of("This host cannot access the statefile: it does not answer."), shown());
            assertEquals(List.of(), watch.problems(TimeUnit.SECONDS.toNanos(4)), "no hang if I/O usually takes 4 s");
        };
        disk.read(0, ByteBuffer.allocate(0));
        assertEquals(List.of(), shown());
    }

    @Test
    void shouldForgetAHungHandleOnceAnotherOneIsWritten(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("statefile"), new byte[StatefileVdi.ALIGNMENT_BYTES]);
        try (StatefileVdi reopened = watch.watch(FileStatefileVdi.open(file))) {
            duringRead = () -> {
                nowNanos += TimeUnit.SECONDS.toNanos(6);
                assertEquals(1, shown().size());
                assertDoesNotThrow(() -> reopened.write(0, ByteBuffer.allocate(StatefileVdi.ALIGNMENT_BYTES)));
                assertEquals(List.of(), shown());
            };
            disk.read(0, ByteBuffer.allocate(0));
        }
    }

    @Test
    void shouldShowAWarningUntilTheDiskIsClosed() throws IOException {
        assertEquals("Space runs out. Free some.", disk.warning());
        assertEquals("Free some.", watch.problems(0).get(0).advice());
        disk.close();
        assertEquals(List.of(), shown());
    }

    @Test
    void shouldShowARequestThatHangsAfterAnotherHasReturned() throws IOException {
        duringRead = () -> {
            duringRead = () -> {};
            assertDoesNotThrow(() -> disk.read(0, ByteBuffer.allocate(0)));
            nowNanos += TimeUnit.SECONDS.toNanos(6);
            assertEquals(List.of("This host cannot access the statefile: it does not answer."), shown());
        };
        disk.read(0, ByteBuffer.allocate(0));
        assertEquals(List.of(), shown());
    }

    @Test
    void shouldAllowConcurrentCallsOnlyIfItsDiskDoes(@TempDir Path directory) throws IOException {
        try (StatefileVdi file = watch.watch(FileStatefileVdi.open(Files.createFile(directory.resolve("statefile"))))) {
            assertEquals(List.of(true, false), List.of(file.allowsConcurrentCalls(), disk.allowsConcurrentCalls()));
        }
    }
}
