package dev.liveset.sim.checkers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.sim.world.RunClaims;
import org.junit.jupiter.api.Test;

/** A run that claims only safety. */
class SafetyOnlyTest {
    @Test
    void shouldGoOnAfterALossOfAvailabilityAndReportALaterBreach() {
        try (CheckerFixture fixture = new CheckerFixture()) {
            RunClaims claims = fixture.pool.claims();
            claims.claimOnlySafety();

            claims.violated("NeedlessReset", "a healthy host was reset");
            assertNull(claims.violation());
            claims.violated("OneInstance", "a VM runs twice");
            assertEquals("OneInstance", claims.violation().checker());
        }
    }
}
