package dev.liveset.daemon.setup;

import static dev.liveset.io.DirectoryOpens.opensFirst;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.control.Reply;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinRequestsOnNfsTest {
    @Test
    void shouldOpenTheSharedDirectoryWhileNoHostHasLeftARequest(@TempDir Path domains) throws Throwable {
        JoinRequests requests = new JoinRequests(domains, PoolKeys.of(new byte[32]));
        assertTrue(opensFirst(domains, () -> requests.answerAll(() -> true, words -> Reply.done(""))));
    }
}
