package dev.liveset.sim.years;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Problem;
import dev.liveset.sim.ManifestWrites;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Moment.Absence;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The judge of the years. To make a correct pool seem wrong, these tests give the judge a wrong truth. */
class JudgeTest {
    private static final Guest DB = new Guest(new UUID(7, 1), "db", 4, "h3", Guest.Kind.PLAIN, "restart", 0, 0, 0);

    private final TestPool kit = TestPool.of(3).asShipped().allowExtraResets();
    private final Site site = new Site(kit);
    private final Judge judge = new Judge(kit, site);
    private final Operator operator = new Operator(kit, site, judge, new Random(1));
    private final Faults faults = new Faults(kit, site, judge, operator, new HashSet<>());

    @AfterEach
    void close() {
        kit.close();
    }

    private void start() {
        kit.eachHost((host, member) -> member.vms(new SiteHypervisor(host.hypervisor(), site, Set.of()), 65_536)
                        .journalListener(event -> judge.onEvent(host, event)))
                .start();
        operator.add(DB);
        operator.pass(5);
    }

    private List<String> causes() {
        operator.pass(60);
        judge.closeEpisode();
        return judge.findings().stream().map(Finding::cause).toList();
    }

    private void assertFinds(String... expected) {
        List<String> causes = causes();
        assertTrue(causes.containsAll(List.of(expected)), causes.toString());
    }

    @Test
    void shouldHaveAConditionForEveryProblemCode() {
        Set<Problem.Code> without = EnumSet.allOf(Problem.Code.class);
        without.removeAll(Conditions.codes());
        assertEquals(Set.of(), without, "Say in Conditions what must have held if a pool reports this code.");
    }

    @Test
    @Tag("slow")
    void shouldAcceptWhatReallyHappened() {
        start();
        faults.guestCrash();
        operator.pass(60);
        faults.hostDeath();
        assertEquals(List.of(), causes());
    }

    @Test
    @Tag("slow")
    void shouldFindAFailureThatDidNotHappen() {
        start();
        kit.play("crash-agent h3");
        assertFinds(
                "false event HOST_FAILED",
                "false event VM_LOST",
                "false reason a host's failure",
                "needless reboot PLAIN",
                "needless reset of a host");
    }

    @Test
    @Tag("slow")
    void shouldFindAPageForPlannedWork() {
        start();
        site.set(kit.host("h1"), Absence.SHUTDOWN);
        kit.play("lose-host h1");
        assertFinds("false problem HOST_FAILED", "needless page HOST_FAILED", "false reason HOST_REMOVED");
    }

    @Test
    @Tag("slow")
    void shouldAcceptARestartRiskForTenMinutesAfterAFailedWriteOfAManifest() {
        TestHost host = failAWriteOfAManifest();
        Instant failure = kit.now();

        new HostWork(kit, site, judge, operator).awaitNoRisk(host);

        assertEquals(9, Duration.between(failure, kit.now()).toMinutes());
        assertFalse(causes().contains("needless refusal upgrade"));
    }

    @Test
    @Tag("slow")
    void shouldFindARestartRiskThatOutlastsItsFailedWrite() {
        TestHost host = failAWriteOfAManifest();
        ManifestWrites.backdateLastFailure(host, Duration.ofMinutes(1));

        new HostWork(kit, site, judge, operator).awaitNoRisk(host);

        assertFinds("needless refusal upgrade");
    }

    /** The host must write its manifest when its guest crashes. */
    private TestHost failAWriteOfAManifest() {
        start();
        TestHost host = kit.hostOf(DB.id()).orElseThrow();
        kit.play("fail-regions 111 for 5");
        host.crashVm(DB.id());
        operator.pass(30);
        return host;
    }

    @Test
    @Tag("slow")
    void shouldFindAMissingPage() {
        start();
        judge.expectPage("of a failure", site.removal(), alert -> true);
        assertFinds("missing page of a failure");
    }
}
