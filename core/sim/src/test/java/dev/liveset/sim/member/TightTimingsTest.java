package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.member.Problem;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool with the timings of {@code pool create} says when they are too tight, and only then. */
@Tag("slow")
class TightTimingsTest {
    private final TestPool pool = TestPool.of(SimPools.withTimings(3, TimingPresets.responsive()), SimSettings.calm());

    @AfterEach
    void close() {
        pool.close();
    }

    @ParameterizedTest
    @CsvSource({
        "freeze h2 for 2.5, its process has paused for up to 2\\.[45] s",
        "cut-one-way h1 h2 for 4.2, the network has lost a peer's heartbeats to it for up to [34]\\.. s",
        "hang-storage h2 for 4.2, the statefile has not answered it for up to [34]\\.. s"
    })
    void shouldNameTheSlowerPresetWhichEndsTheProblem(String fault, String measurement) {
        repeat(fault, 2);
        assertEquals(List.of(), found("h2"));

        repeat(fault, 1);
        Problem problem = found("h2").get(0);
        assertTrue(
                problem.message().matches(".* for h2\\. In the last hour, " + measurement + ", and[^I]*"),
                problem::message);
        assertTrue(problem.advice().endsWith(", or use the timings balanced."), problem::advice);
        assertEquals(List.of(), found("h1"));
        assertEquals(List.of(), found("h3"));

        pool.await(pool.member("h1").operations().setPool("timings", "balanced"))
                .orThrow();
        repeat(fault, 3);
        assertEquals(List.of(), found("h2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restart-agent h2 for 3",
                "hang-all-storage for 30",
                "fail-all-storage for 30",
                "mute-switch for 30"
            })
    void shouldNotBlameTheTimingsForRestartsOrOutages(String fault) {
        repeat(fault, 3);

        assertEquals(List.of(), found("h1"));
        assertEquals(List.of(), found("h2"));
    }

    @Test
    void shouldOutlastAChangeOfThePool() {
        repeat("freeze h2 for 2.5", 3);

        pool.await(pool.member("h1").operations().setPool("policy", "majority")).orThrow();

        assertEquals(1, found("h2").size());
    }

    @Test
    void shouldNameThePresetForSlowStorage() {
        pool.play("storage-latency 450 all").run(Duration.ofSeconds(30));
        assertEquals(
                List.of(true),
                found("h2", Problem.Code.STORAGE_SLOW).stream()
                        .map(problem -> problem.advice().endsWith(", or use the timings patient."))
                        .toList());

        pool.await(pool.member("h1").operations().setPool("timings", "patient")).orThrow();

        assertEquals(List.of(), found("h2", Problem.Code.STORAGE_SLOW));
    }

    private void repeat(String fault, int times) {
        for (int time = 0; time < times; time++) {
            pool.play("5 " + fault).run(Duration.ofSeconds(70));
        }
    }

    private List<Problem> found(String host) {
        return found(host, Problem.Code.TIMINGS_TIGHT);
    }

    private List<Problem> found(String host, Problem.Code code) {
        return pool.await(pool.member(host).view()).problems().stream()
                .filter(problem -> problem.code() == code)
                .toList();
    }
}
