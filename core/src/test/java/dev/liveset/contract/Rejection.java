package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.function.Executable;

/** Checks that a test of a contract fails, and for the right reason. */
final class Rejection {
    private Rejection() {}

    static void assertRejected(String reason, Executable test) {
        String message = assertThrows(AssertionError.class, test).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
