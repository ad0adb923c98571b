package org.example.cloud.agent;

import dev.liveset.member.PoolClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.UUID;
import org.example.cloud.api.AgentConnection;

/**
 * The stack's agent on one host. It may stop or crash at any time, because another process keeps the host in the pool:
 * the Liveset daemon with {@code liveset-only = yes}, which never touches a VM.
 */
public final class StackAgent implements AgentConnection, AutoCloseable {
    private final PoolClient pool;
    private final LocalVms vms;

    /** @param livesetDirectory the daemon's state directory */
    public StackAgent(Path livesetDirectory, LocalVms vms) {
        pool = PoolClient.connect(livesetDirectory);
        this.vms = vms;
    }

    @Override
    public synchronized void start(UUID vm, long incarnation) throws IOException {
        // A command that was delayed past a reboot must not start a VM that has since been restarted elsewhere.
        if (!pool.protectedIncarnation().equals(OptionalLong.of(incarnation))) {
            throw new IOException("This host is not protected in incarnation " + incarnation + ".");
        }
        if (!vms.running().contains(vm)) {
            vms.start(vm);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
