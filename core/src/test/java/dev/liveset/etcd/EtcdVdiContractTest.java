package dev.liveset.etcd;

import dev.liveset.contract.StatefileVdiContract;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EtcdVdiContractTest extends StatefileVdiContract {
    private static EtcdServers servers;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        servers = EtcdServers.start(directory, "http", 1);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (servers != null) {
            servers.close();
        }
    }

    @Override
    protected StatefileVdi open(int host) throws IOException {
        return servers.open(EtcdAccess.of(servers.endpoints()).withTimeout(Duration.ofSeconds(30)));
    }
}
