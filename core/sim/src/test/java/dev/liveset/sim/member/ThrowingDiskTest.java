package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Problem;
import dev.liveset.sim.TestPool;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An embedder's disk that reports an outage with unchecked exceptions costs no more than one with checked ones. */
class ThrowingDiskTest {
    private String failing = "";

    @ParameterizedTest
    @ValueSource(strings = {"read", "write", "open size read write close", "read close", "warning"})
    @Tag("slow")
    void shouldResetNoHost(String calls) {
        try (TestPool pool = TestPool.of(3)) {
            pool.eachHost((host, member) -> member.statefiles(place -> new Disk(host.openDisk(place))));
            pool.startVm("db", "h1");

            failing = calls;
            pool.run(Duration.ofSeconds(15));

            assertTrue(pool.log().stream().anyMatch(line -> line.contains("gateway timeout")));
            assertEquals(
                    !calls.equals("warning"),
                    pool.await(pool.member("h1").view()).problems().stream()
                            .anyMatch(problem -> problem.code() == Problem.Code.STORAGE_FAILING));
            failing = "";
            pool.play("10 expect-online all", "10 expect-died none").startVm("web", "h2");
        }
    }

    private final class Disk implements StatefileVdi {
        private final StatefileVdi behind;

        Disk(StatefileVdi behind) {
            this.behind = behind;
            call("open");
        }

        private StatefileVdi call(String name) {
            if (failing.contains(name)) {
                throw new UncheckedIOException(new IOException("gateway timeout"));
            }
            return behind;
        }

        @Override
        public long sizeBytes() throws IOException {
            return call("size").sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            call("read").read(offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            call("write").write(offset, from);
        }

        @Override
        public String warning() {
            return call("warning").warning();
        }

        @Override
        public void close() throws IOException {
            call("close").close();
        }
    }
}
