package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.CommandResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The majority policy keeps a member without the statefile until it is in the way. h1 is the master. */
@Tag("slow")
class MajorityWithoutStorageTest {
    private static final Duration LONG = Duration.ofMinutes(3);
    private static final Pattern RESET = Pattern.compile("(h\\d) +dead \\((fence|watchdog)");

    private final TestPool pool = TestPool.of(
                    SimPools.withTimings(5, TimingPresets.balanced()).withPolicy(PoolConfig.Policy.MAJORITY),
                    SimSettings.calm())
            .allowExtraResets();
    private final UUID onH3 = pool.startVm("web", "h3");
    private final UUID onH5 = pool.startVm("db", "h5");

    @Test
    void shouldKeepAMemberThatBlocksNothing() {
        pool.play("hang-storage h3").run(LONG);
        assertWorks();
        pool.play("lose-host h5").run(LONG);

        assertTrue(pool.hostOf(onH5).isPresent());
        assertEquals("h3", pool.hostOf(onH3).orElseThrow().name());
        assertEquals(List.of(), resets());
    }

    @ParameterizedTest
    @ValueSource(strings = {"hang-storage h1", "fail-storage h1", "storage-latency 4000 h1"})
    void shouldReplaceAMasterThatCannotUseTheStatefile(String fault) {
        pool.play(fault).run(Duration.ofSeconds(100));

        assertWorks();
        assertEquals(List.of("h1"), resets());
    }

    @Test
    void shouldResetAMemberThatBlocksAnElection() {
        pool.play("hang-storage h3").run(LONG).play("lose-host h1").run(LONG);

        assertWorks();
        assertTrue(pool.hostOf(onH3).isPresent());
        assertEquals(List.of("h3"), resets());
    }

    @Test
    void shouldResetAMemberThatBlocksAJoin() {
        pool.play("hang-storage h3").run(LONG).play("power-off h4 for 30").run(LONG);

        assertTrue(pool.await(pool.member("h2").view()).host("h4").orElseThrow().isLive());
        assertEquals(List.of("h3"), resets());
    }

    @Test
    void shouldResetAMemberThatBlocksAStop() {
        pool.play("hang-storage h3").run(LONG);

        assertEquals(
                CommandResult.Status.DONE,
                pool.await(operations().stop(onH3).done()).status());
        assertTrue(pool.hostOf(onH3).isEmpty());
        assertEquals(List.of("h3"), resets());
    }

    @Test
    void shouldResetNobodyIfTheRestWouldBeTooFew() {
        pool.play("hang-storage h2", "hang-storage h3", "hang-storage h4").run(LONG);
        pool.play("lose-host h1").run(LONG);

        assertEquals(List.of(), resets());
    }

    private void assertWorks() {
        CommandResult result = pool.await(operations().add(new UUID(1, 1), "new", 64, Map.of()));
        assertEquals(CommandResult.Status.DONE, result.status(), result::sentence);
    }

    private PoolOperations operations() {
        return pool.member("h2").operations();
    }

    private List<String> resets() {
        return pool.log().stream()
                .map(RESET::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .toList();
    }
}
