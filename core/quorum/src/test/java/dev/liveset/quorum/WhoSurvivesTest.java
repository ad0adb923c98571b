package dev.liveset.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.PoolConfig.Policy;
import dev.liveset.fencing.FencingPolicy;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The survival rules as an application sees them, through {@link LivesetQuorum#survivalFacts}. */
class WhoSurvivesTest {
    private final Connectivity two = Connectivity.of(2);
    private final Connectivity three = Connectivity.of(3);

    private static List<Integer> survivors(Connectivity left, Policy policy) {
        return IntStream.range(0, left.hostCount())
                .filter(host -> LivesetQuorum.survivalFacts(left, host, policy)
                        .map(FencingPolicy.of(policy)::decide)
                        .filter(FencingPolicy.Decision.FENCE_SELF::equals)
                        .isEmpty())
                .boxed()
                .toList();
    }

    @Test
    void shouldKeepAHostWithoutStorageOnlyUnderTheMajorityPolicy() {
        assertEquals(List.of(1, 2), survivors(three.withoutStatefile(0), Policy.XENSERVER));
        assertEquals(List.of(0, 1, 2), survivors(three.withoutStatefile(0), Policy.MAJORITY));
    }

    @Test
    void shouldKeepALoneSurvivorOnlyUnderTheDefaultPolicy() {
        Connectivity alone =
                three.withoutNetwork(0).withoutStatefile(0).withoutNetwork(1).withoutStatefile(1);
        assertEquals(List.of(2), survivors(alone, Policy.XENSERVER));
        assertEquals(List.of(), survivors(alone, Policy.MAJORITY));
    }

    @Test
    void shouldGiveATieToTheLowestIndexUnlessItsCableIsPulled() {
        assertEquals(List.of(0), survivors(two.withoutLink(0, 1), Policy.XENSERVER));
        assertEquals(List.of(1), survivors(two.withoutNetwork(0), Policy.XENSERVER));
    }

    @Test
    void shouldKeepAllHostsWithoutStorageOnlyWhileTheyHearEachOther() {
        Connectivity noStorage = two.withoutStatefile(0).withoutStatefile(1);
        assertEquals(List.of(0, 1), survivors(noStorage, Policy.XENSERVER));
        assertEquals(List.of(), survivors(noStorage.withoutLink(0, 1), Policy.XENSERVER));
    }

    @Test
    void shouldAskNoPolicyWhenTheWholeNetworkIsLost() {
        assertEquals(
                Optional.empty(),
                LivesetQuorum.survivalFacts(two.withoutNetwork(0).withoutNetwork(1), 1, Policy.XENSERVER));
    }

    @Test
    void shouldJudgeTheSmallestAndTheLargestPool() {
        assertEquals(List.of(0), survivors(Connectivity.of(1), Policy.MAJORITY));
        assertEquals(
                IntStream.range(0, 63).boxed().toList(),
                survivors(Connectivity.of(64).withoutNetwork(63), Policy.XENSERVER));
    }

    @Test
    void shouldRefuseAHostThatThePoolDoesNotHave() {
        List<Executable> calls = List.of(
                () -> Connectivity.of(0),
                () -> Connectivity.of(65),
                () -> two.withoutNetwork(2),
                () -> two.withoutStatefile(-1),
                () -> two.withoutLink(0, 64),
                () -> two.withoutLink(1, 1),
                () -> LivesetQuorum.survivalFacts(two, 2, Policy.XENSERVER));
        calls.forEach(call -> assertThrows(IllegalArgumentException.class, call));
    }
}
