package dev.liveset.member.join;

import static dev.liveset.io.DirectoryOpens.opensFirst;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinRequestsOnNfsTest {
    @Test
    void shouldOpenTheSharedDirectoryWhileNoHostHasLeftARequest(@TempDir Path domains) throws Throwable {
        assertTrue(opensFirst(domains, () -> new JoinMailbox(domains).answerAll(request -> "")));
    }
}
