package dev.liveset.contract;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.runtime.UdpHeartbeatChannel;
import dev.liveset.sim.SimPools;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

class UdpChannelContractTest extends HeartbeatChannelContract {
    private final PoolConfig pool;

    UdpChannelContractTest() throws IOException {
        PoolConfig three = SimPools.fast(3);
        List<HostConfig> hosts = new ArrayList<>();
        for (HostConfig host : three.hosts()) {
            // No other test uses these addresses, so none can get a port that the contract floods.
            try (DatagramSocket free = new DatagramSocket(new InetSocketAddress("127.0.71." + (hosts.size() + 1), 0))) {
                hosts.add(new HostConfig(
                        host.id(), host.name(), List.of((InetSocketAddress) free.getLocalSocketAddress())));
            }
        }
        pool = three.withHosts(hosts);
    }

    @Override
    protected HeartbeatChannel open(int host) {
        return UdpHeartbeatChannel.open(pool, host);
    }
}
