package dev.liveset.daemon.support;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import java.net.InetSocketAddress;
import java.util.List;

/** A small pool with one VM, for unit tests. */
public final class TestPool {
    public static final PoolConfig POOL = new PoolConfig(
            "Test",
            Generation.parse("6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77"),
            List.of(host(1), host(2), host(3)),
            TimingPresets.fast(),
            PoolConfig.Mode.STRICT);

    public static final VmId WEB = new VmId(0, 7);
    public static final PoolTable TABLE = new PoolTable(
            1,
            1,
            true,
            1,
            List.of(),
            List.of(VmRecord.agile(WEB, "web", 64, VmRecord.Protection.RESTART)),
            false,
            PoolIntent.NONE,
            Attributes.NONE,
            List.of());

    private TestPool() {}

    private static HostConfig host(int number) {
        return new HostConfig(
                HostId.parse("0000000" + number + "-0000-4000-8000-000000000000"),
                "h" + number,
                List.of(new InetSocketAddress("127.0.0." + number, 6940)));
    }
}
