package dev.liveset.quorum;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.fencing.SurvivalFacts;
import dev.liveset.quorum.membership.LivesetState;
import dev.liveset.quorum.membership.NetworkLoss;
import dev.liveset.quorum.membership.NetworkSigns;
import dev.liveset.quorum.membership.QuorumRules;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.quorum.membership.SurvivalRules;
import dev.liveset.quorum.membership.SurvivalView;
import dev.liveset.quorum.membership.ViewAgreement;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** Builds the state that a host has once every member has noticed a fault, and applies the rules of a round to it. */
final class SurvivalForecast {
    private SurvivalForecast() {}

    static Optional<SurvivalFacts> facts(Connectivity now, int self, PoolConfig.Policy policy) {
        LivesetState state = new LivesetState(pool(now.hostCount(), policy), now.checked(self), QuorumRules.OURS);
        state.starting = false;
        state.current = state.all;
        state.hbdomain = now.hbdomain(self);
        state.sfdomain = now.sfdomain(self);
        state.statefileAccess = state.sfdomain != HostSet.EMPTY;
        state.nextWeight = weight(now, self);
        state.nextSigns = signs(now, self);
        state.commitWeight();
        seePeers(state, now);

        SurvivalView view = new SurvivalView();
        boolean rule3 = ViewAgreement.settle(state, new NetworkLoss(state), view);
        return rule3
                ? Optional.empty()
                : Optional.of(view.facts(SurvivalRules.rule1(view).survives, SurvivalRules.rule2(view)));
    }

    /** Where a channel no longer shows a peer, the host still has what that peer published before the fault. */
    private static void seePeers(LivesetState state, Connectivity now) {
        Connectivity before = Connectivity.of(now.hostCount());
        Sightings seen = state.seen;
        for (int host = 0; host < now.hostCount(); host++) {
            Connectivity heard = HostSet.contains(state.hbdomain, host) ? now : before;
            seen.heardHbdomain[host] = heard.hbdomain(host);
            seen.heardSfdomain[host] = heard.sfdomain(host);
            Connectivity read = HostSet.contains(state.sfdomain, host) ? now : before;
            seen.readCurrent[host] = state.current;
            seen.readHbdomain[host] = read.hbdomain(host);
            seen.readSfdomain[host] = read.sfdomain(host);
            seen.readNetworkSigns[host] = signs(read, host);
            seen.weight[host] = weight(read, host);
        }
    }

    private static int weight(Connectivity links, int host) {
        return 1 + (links.hasCarrier(host) ? NetworkSigns.LINK_WEIGHT : 0);
    }

    private static int signs(Connectivity links, int host) {
        return NetworkSigns.KNOWS_RULE_3 | (links.hasCarrier(host) ? 0 : NetworkSigns.CARRIER_LOST);
    }

    /** The result does not depend on the ids, names or timings. */
    private static PoolConfig pool(int hosts, PoolConfig.Policy policy) {
        List<HostConfig> configured = IntStream.rangeClosed(1, hosts)
                .mapToObj(number -> new HostConfig(HostId.of(new UUID(1, number)), "h" + number, List.of()))
                .toList();
        Generation generation = new Generation("1".repeat(32));
        return new PoolConfig("forecast", generation, configured, TimingPresets.balanced(), PoolConfig.Mode.STRICT)
                .withPolicy(policy);
    }
}
