package org.example.stack.modules;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.member.Member;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.UdpHeartbeatChannel;
import dev.liveset.statefile.StatefileVdi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A service that runs on one host at a time, in a pool without VMs. It names all five modules. Leave out those that
 * you do not replace: the defaults are the same, except that the pool chooses the policy that suits its storage.
 *
 * <p>The arguments are a shared directory, a directory of this host's own, this host's address, and those of all hosts.
 */
public final class SingletonService {
    private SingletonService() {}

    public static void main(String[] args) throws Exception {
        List<String> hosts = List.of(args).subList(3, args.length);
        Member member =
                builder(Path.of(args[0]), Path.of(args[1]), args[2], hosts).start();

        LivesetQuorum quorum = member.quorum();
        quorum.addMasterListener(isMaster -> System.out.println(isMaster ? "elected" : "no longer master"));
        while (true) {
            quorum.whenMaster(Duration.ofMinutes(1)).get();
            // Ask before each piece of work. A real service sends the epoch to its database, which rejects a lower one.
            quorum.epoch().ifPresent(epoch -> System.out.println("working in epoch " + epoch));
            Thread.sleep(1000);
        }
    }

    static Member.Builder builder(Path shared, Path own, String self, List<String> hosts) {
        BiFunction<PoolConfig, Integer, HeartbeatChannel> network = UdpHeartbeatChannel::open;
        Function<String, StatefileVdi> disk = place -> FileStatefileVdi.open(Path.of(place));
        FencingPolicy policy = FencingPolicy.of(PoolConfig.Policy.XENSERVER); // MAJORITY on Ceph, Gluster or DRBD
        FailoverPlanner planner = new SearchingPlanner(); // It has work only once vms(...) replaces withoutVms().
        return Member.builder()
                .statefile(shared.resolve("statefile").toAbsolutePath().toString())
                .createIfMissing("service", hosts, TimingPresets.from(Duration.ofSeconds(3)))
                .self(self)
                .directory(own)
                .shadow() // With watchdog(...), a host that drops out is reset too.
                .withoutVms()
                .heartbeatChannel(network)
                .statefiles(disk)
                .fencingPolicy(policy)
                .planner(planner);
    }
}
