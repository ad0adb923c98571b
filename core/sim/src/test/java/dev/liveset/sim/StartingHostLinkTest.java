package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bad link keeps h3 out of the pool, and then h2 has a fault too. Hearing h3 badly must not count against h1. */
@Tag("slow")
class StartingHostLinkTest {
    @ParameterizedTest
    @CsvSource({"lose-on-card 90 h3, lose-on-card 90 h2", "lose-on-link 95 h1 h3, split 010"})
    void shouldKeepTheBetterConnectedMember(String first, String second) {
        try (TestPool pool = TestPool.of(3).withSeed(2).asShipped().allowExtraResets()) {
            pool.startVm("db", "h1");
            OptionalLong before = pool.member("h1").protectedIncarnation();

            pool.play(first, "150 " + second).run(Duration.ofSeconds(250));

            assertEquals(
                    before.orElseThrow(),
                    pool.member("h1").protectedIncarnation().orElseThrow());
        }
    }
}
