package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.formats.StatefileDump;
import dev.liveset.member.KeyChange.Stage;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyChangeStagesTest {
    private final PoolKeys old = PoolKeys.random();
    private final PoolKeys fresh = PoolKeys.random();

    /** Hosts that check after each restart that they can still read each other. */
    private final class Pool implements KeyChange.Hosts {
        final Map<String, PoolKeys> keys = new TreeMap<>(Map.of("a", old, "b", old, "c", old));
        KeyChange change;
        int restartsLeft;
        boolean isSigned = true;

        void run(PoolKeys target, int restarts) throws Exception {
            change = KeyChange.to(target);
            restartsLeft = restarts;
            change.run(this);
            keys.values().forEach(held -> assertEquals(target.text(), held.text()));
        }

        @Override
        public List<String> names() {
            return List.copyOf(keys.keySet());
        }

        @Override
        public Stage stage(String host) {
            return KeyChange.stageOf(keys.get(host), change.fingerprint());
        }

        @Override
        public void advance(String host, Stage stage) throws IOException {
            if (restartsLeft-- == 0) {
                throw new IOException("interrupted");
            }
            keys.put(host, change.keysAt(stage, keys.get(host)));
            for (PoolKeys writer : keys.values()) {
                String signing = writer.text().lines().findFirst().orElseThrow();
                keys.values().forEach(reader -> assertTrue(reader.text().contains(signing)));
            }
        }

        @Override
        public void awaitSigned() throws IOException {
            if (!isSigned) {
                throw new IOException("not signed");
            }
        }
    }

    private Pool interruptedAfter(int restarts) {
        Pool pool = new Pool();
        assertThrows(IOException.class, () -> pool.run(fresh, restarts));
        return pool;
    }

    @Test
    void shouldResumeOrTakeBackAChangeAfterAnyRestart() throws Exception {
        for (int done = 0; done < 9; done++) {
            interruptedAfter(done).run(fresh, 9 - done);
            interruptedAfter(done).run(old, 9);
        }
    }

    @Test
    void shouldGiveAPoolItsFirstKeyAndResumeAfterAnyRestart() throws Exception {
        for (int done = 0; done < 9; done++) {
            Pool pool = new Pool();
            pool.keys.replaceAll((host, any) -> PoolKeys.none());
            int restarts = done;
            assertThrows(IOException.class, () -> pool.run(fresh, restarts));
            pool.run(fresh, 9 - done);
        }
    }

    @Test
    void shouldRefuseASecondChangeAndKeepTheOldKeyWhileItIsNeeded() {
        Pool pool = interruptedAfter(1);
        assertThrows(LivesetException.class, () -> pool.run(PoolKeys.random(), 9));
        pool.isSigned = false;
        assertThrows(IOException.class, () -> pool.run(fresh, 9));
        pool.names().forEach(host -> assertEquals(Stage.SIGNING, pool.stage(host)));
    }

    @Test
    @Tag("slow")
    void shouldTellWhetherTheStatefileStillNeedsTheOldKey(@TempDir Path root) throws IOException {
        TestMachine a = new TestMachine(root, "a", UUID.randomUUID());
        PoolConfig pool;
        try (Member member = a.builder()
                .createIfMissing("Office", TestMachine.TIMINGS, 10)
                .keys(old)
                .start()) {
            pool = member.joined().join().config();
        }
        PoolKeys both = KeyChange.to(fresh).keysAt(Stage.SIGNING, old);
        try (StatefileVdi disk = FileStatefileVdi.open(root.resolve("statefile"))) {
            assertEquals(List.of("the header", "a"), StatefileDump.needingOldKey(disk, pool, both));
        }
        try (Member member = a.builder().keys(both).start()) {
            member.joined().join().statefileSigned().join();
        }
        try (Member member =
                a.builder().keys(fresh).joinTimeout(Duration.ofSeconds(60)).start()) {
            assertEquals(
                    Stage.DONE,
                    member.joined().join().keyStage(KeyChange.to(fresh).fingerprint()));
        }
    }
}
