package dev.liveset.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostNamesTest {
    @TempDir
    Path state;

    private static PoolFile file(InetSocketAddress address) {
        HostConfig host = new HostConfig(new HostId("1".repeat(32)), "alpha", List.of(address));
        PoolConfig pool = new PoolConfig(
                "Lab", new Generation("a".repeat(32)), List.of(host), TimingPresets.fast(), PoolConfig.Mode.STRICT);
        return new PoolFile(pool, Path.of("statefile"), 10, address);
    }

    private static InetSocketAddress resolved(int last) throws IOException {
        return new InetSocketAddress(InetAddress.getByAddress("alpha.test", new byte[] {127, 0, 0, (byte) last}), 694);
    }

    @Test
    void shouldUseTheLastKnownAddressWhileTheNameServerIsDown() throws IOException {
        PoolFile unresolved = file(InetSocketAddress.createUnresolved("alpha.test", 694));
        assertTrue(HostNames.complete(unresolved, state).witness().isUnresolved());
        for (int last = 5; last <= 6; last++) {
            assertEquals(
                    resolved(last),
                    HostNames.complete(file(resolved(last)), state).witness());
            PoolFile completed = HostNames.complete(unresolved, state);
            assertEquals(List.of(resolved(last)), completed.pool().host(0).addresses());
            assertEquals("alpha.test", completed.witness().getHostString());
        }
    }

    @Test
    void shouldNoticeThatANameCanBeResolvedAgain() throws IOException {
        assertTrue(HostNames.areResolvableAgain(
                file(InetSocketAddress.createUnresolved("localhost", 694)).pool()));
        assertFalse(HostNames.areResolvableAgain(file(resolved(5)).pool()));
    }
}
