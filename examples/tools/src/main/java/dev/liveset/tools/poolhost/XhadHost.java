package dev.liveset.tools.poolhost;

import dev.liveset.LivesetException;
import dev.liveset.daemon.watchdog.ReportingWatchdog;
import dev.liveset.fencing.Watchdog;
import dev.liveset.io.BlockDeviceVdi;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.UdpHeartbeatChannel;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.tools.xhad.XhadConf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Builds the host that an {@code xhad.conf} describes, for {@code pool-host} and for the cluster stack. */
final class XhadHost {
    private XhadHost() {}

    /**
     * Opens the devices and completes the builder. If that fails, the devices are closed again.
     *
     * @param health null for no health check
     */
    static HostRuntime build(
            XhadConf conf, HostBuilder host, Supplier<Watchdog> watchdogs, HealthPrograms health, StateLines lines) {
        UdpHeartbeatChannel channel = UdpHeartbeatChannel.open(conf.pool(), conf.selfIndex(), System.err::println);
        Watchdog watchdog = null;
        Consumer<String> fencing = reason -> {
            System.err.println("This host fences itself: " + reason);
            lines.fenced();
        };
        try {
            watchdog = new ReportingWatchdog(watchdogs.get(), fencing, false);
            if (health != null) {
                host.health(health, conf.health());
            }
            return host.pool(conf.pool(), conf.self())
                    .statefiles(name -> openStatefile(conf))
                    .heartbeat(channel)
                    .watchdog(watchdog)
                    .hypervisor(new NoVms(), 1)
                    .asksForMaster(false)
                    .build();
        } catch (LivesetException e) {
            channel.close();
            if (watchdog != null) {
                watchdog.close();
            }
            throw e;
        }
    }

    static StatefileVdi openStatefile(XhadConf conf) {
        Path path = conf.statefile();
        return Files.isRegularFile(path) || !Files.exists(path)
                ? FileStatefileVdi.open(path)
                : BlockDeviceVdi.open(path);
    }
}
