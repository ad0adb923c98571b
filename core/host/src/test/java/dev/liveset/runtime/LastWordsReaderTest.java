package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.metrics.Metrics;
import dev.liveset.runtime.state.StateDirectory;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.threads.DaemonThreads;
import dev.liveset.runtime.verdicts.LastWordsReader;
import dev.liveset.runtime.verdicts.StoredVerdict;
import dev.liveset.runtime.verdicts.VerdictRecorder;
import dev.liveset.runtime.verdicts.VerdictStore;
import dev.liveset.runtime.verdicts.VerdictStoreTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The first host died as incarnation 7 and left its last words on the statefile. */
@Timeout(60)
class LastWordsReaderTest {
    private static final int MAX_VMS = 10;
    private static final LastWords WORDS = new LastWords(
            0, 7, 9, "STATEFILE_LOST", VerdictCode.STATEFILE_LOST.words() + ": this host in phase FH3 had weight 1");

    @TempDir
    Path directory;

    private final PoolConfig pool = new PoolConfig(
            "Lab",
            new Generation("a".repeat(32)),
            List.of(host("1"), host("2")),
            Timings.builder().build(),
            PoolConfig.Mode.STRICT);
    private final SwitchedVdi disk = new SwitchedVdi(StatefileFormat.sizeBytes(pool, MAX_VMS));
    private final BlockingQueue<Event> answers = new LinkedBlockingQueue<>();
    private final BoundedLog log = new BoundedLog("Lab", "lab");
    private StatefileWork thread;
    private StateDirectory files;
    private VerdictStore verdictStore;

    private static HostConfig host(String digit) {
        return new HostConfig(new HostId(digit.repeat(32)), "lab" + digit, List.of());
    }

    @BeforeEach
    void writeThem() throws Exception {
        StatefileFormat.format(disk, pool, MAX_VMS, PoolKeys.none());
        StatefileStore store = new StatefileStore(new PoolCodec(pool, 0), 7, disk);
        thread = new StatefileWork(
                2, store, disk::close, answers::add, log, System::nanoTime, new Metrics(2), event -> {});
        DaemonThreads.start("liveset-statefile-lab1", thread);
        assertTrue(thread.attemptLastWords(WORDS, null, 0).await(30, TimeUnit.SECONDS));
        files = StateDirectory.open(directory);
        verdictStore = VerdictStoreTest.verdictStore(files, 2, log);
    }

    @AfterEach
    void close() throws Exception {
        thread.close();
        verdictStore.close();
        VerdictStoreTest.release(directory);
        files.close();
        log.close();
    }

    private void lookFor(int self, int host, long incarnation) throws InterruptedException {
        new LastWordsReader(pool, self, verdictStore, thread).lookFor(host, incarnation);
        AtomicBoolean looked = new AtomicBoolean();
        thread.findLastWords(0, words -> looked.set(true)); // after the others, and these are there
        while (!looked.get()) { // words are read between two reads of the statefile, when nothing else waits
            thread.request(new Effect.ReadStatefile());
            answers.poll(30, TimeUnit.SECONDS);
        }
    }

    private List<VerdictCode> codes(int host) {
        return verdictStore.about(host).stream()
                .map(told -> told.verdict().code())
                .toList();
    }

    @Test
    void shouldTellOnASurvivorWhatTheRemovedHostSaidLast() throws Exception {
        lookFor(1, 0, 7);
        assertEquals(List.of(VerdictCode.STATEFILE_LOST), codes(0));
        StoredVerdict told = verdictStore.about(0).get(0);
        assertEquals(0, told.toldBy());
        assertEquals(
                VerdictCode.STATEFILE_LOST.words()
                        + ": its last words on the statefile are: this host in phase FH3 had weight 1",
                told.verdict().words());
    }

    @Test
    void shouldNotTakeTheWordsOfAnotherLifeOrOfNoneForThoseOfThisDeath() throws Exception {
        lookFor(1, 0, 8);
        lookFor(1, 0, 0);
        lookFor(0, 1, 7);
        assertEquals(List.of(), codes(0));
        assertEquals(List.of(), codes(1), "it never wrote any");
    }

    @Test
    void shouldTellItsOwnAfterTheRebootWhenTheStateDirectoryLostThem() throws Exception {
        VerdictRecorder news = new VerdictRecorder(pool, 0, verdictStore);
        news.started(7, false);
        news.started(8, false);
        assertEquals(List.of(VerdictCode.STARTED, VerdictCode.NO_LAST_WORDS, VerdictCode.STARTED), codes(0));
        lookFor(0, 0, 7);
        assertEquals(List.of(VerdictCode.STARTED, VerdictCode.STATEFILE_LOST, VerdictCode.STARTED), codes(0));
    }

    @Test
    void shouldNotTellItsOwnTwice() throws Exception {
        VerdictRecorder news = new VerdictRecorder(pool, 0, verdictStore);
        news.started(7, false);
        news.stopped(null, "it left");
        news.started(8, false);
        lookFor(0, 0, 7);
        assertEquals(List.of(VerdictCode.STARTED, VerdictCode.LEFT, VerdictCode.STARTED), codes(0));
    }

    @Test
    void shouldTellItsOwnWhenTheStateDirectoryHasNothingAtAll() throws Exception {
        new VerdictRecorder(pool, 0, verdictStore).started(8, false);
        lookFor(0, 0, 7);
        assertEquals(List.of(VerdictCode.STARTED, VerdictCode.STATEFILE_LOST), codes(0));
    }
}
