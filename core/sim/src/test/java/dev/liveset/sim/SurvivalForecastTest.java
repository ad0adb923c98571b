package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig.Policy;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.SurvivalFacts;
import dev.liveset.member.Member;
import dev.liveset.quorum.Connectivity;
import dev.liveset.quorum.LivesetQuorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares {@link LivesetQuorum#survivalFacts} with what happens to running hosts. */
@Tag("slow")
class SurvivalForecastTest {
    static List<Arguments> faults() {
        List<Arguments> faults = new ArrayList<>();
        BiConsumer<String, Connectivity> add = (fault, left) -> List.of(Policy.values())
                .forEach(policy -> faults.add(Arguments.of(left.hostCount(), policy, fault, left)));
        for (int hosts = 2; hosts <= 5; hosts++) {
            Connectivity whole = Connectivity.of(hosts);
            Connectivity noStorage = whole;
            Connectivity noSwitch = whole;
            Connectivity muted = whole;
            for (int host = 0; host < hosts; host++) {
                String name = " h" + (host + 1);
                add.accept("power-off" + name, whole.withoutNetwork(host).withoutStatefile(host));
                add.accept("cut-network" + name, whole.withoutNetwork(host));
                add.accept("fail-storage" + name, whole.withoutStatefile(host));
                noStorage = noStorage.withoutStatefile(host);
                noSwitch = noSwitch.withoutNetwork(host);
                for (int other = 0; other < host; other++) {
                    muted = muted.withoutLink(host, other);
                }
            }
            add.accept("cut-link h1 h2", whole.withoutLink(0, 1));
            add.accept("cut-one-way h1 h2", whole.withoutLink(0, 1));
            add.accept("cut-one-way h2 h1", whole.withoutLink(1, 0));
            add.accept("fail-all-storage", noStorage);
            add.accept("cut-all-links", noSwitch);
            add.accept("mute-switch", muted);
        }
        return faults;
    }

    @ParameterizedTest(name = "{0} hosts, {1}, {2}")
    @MethodSource("faults")
    void shouldNameTheSurvivorsAndTheirFacts(int hosts, Policy policy, String fault, Connectivity left) {
        FencingPolicy builtIn = FencingPolicy.of(policy);
        Map<Integer, SurvivalFacts> asked = new HashMap<>();
        try (TestPool pool = TestPool.of(SimPools.fast(hosts).withPolicy(policy), SimSettings.calm())) {
            pool.eachHost((host, member) -> member.fencingPolicy(facts -> {
                asked.putIfAbsent(facts.self(), facts);
                return builtIn.decide(facts);
            }));
            pool.startVm("db", "h1");
            pool.run(Duration.ofSeconds(20));
            List<Member> before = pool.hosts().stream().map(TestHost::member).toList();

            pool.play("0 " + fault + " for 100").run(Duration.ofSeconds(30));

            for (int index = 0; index < hosts; index++) {
                TestHost host = pool.hosts().get(index);
                boolean survived = host.isRunning() && host.member().equals(before.get(index));
                Optional<SurvivalFacts> forecast = LivesetQuorum.survivalFacts(left, index, policy);
                boolean survives = forecast.map(builtIn::decide)
                        .filter(FencingPolicy.Decision.FENCE_SELF::equals)
                        .isEmpty();
                String where = host + " of " + hosts + ", " + policy + ", " + fault;
                boolean isMasterWithoutStatefile =
                        policy == Policy.MAJORITY && fault.equals("fail-storage h1") && index == 0;
                assertEquals(survived, survives && !isMasterWithoutStatefile, where);
                if (survived) {
                    Optional<SurvivalFacts> facts = Optional.ofNullable(asked.get(index));
                    if (!facts.equals(forecast.map(SurvivalForecastTest::afterTheLosersHaveFenced))) {
                        assertEquals(facts, forecast, where);
                    }
                }
            }
        }
    }

    /** A host that has announced its reset on the statefile is no longer in that domain. */
    private static SurvivalFacts afterTheLosersHaveFenced(SurvivalFacts facts) {
        long sfd = facts.sfd() & facts.hbd();
        return new SurvivalFacts(
                facts.self(),
                facts.configuredHosts(),
                facts.liveset(),
                facts.gone(),
                facts.hbd(),
                sfd,
                HostSet.without(sfd, facts.self()) != 0,
                facts.sr2(),
                facts.rule1(),
                facts.rule2());
    }
}
