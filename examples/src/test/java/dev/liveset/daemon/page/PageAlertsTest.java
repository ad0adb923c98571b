package dev.liveset.daemon.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.agent.step.HostReport;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.PoolStatusBuilder;
import dev.liveset.internal.Phase;
import dev.liveset.member.FailoverTime;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the page says needs attention. */
class PageAlertsTest {
    private static final long ALL = HostSet.firstHosts(3);

    private final FakePool pool = new FakePool(3, 0);
    private long liveset = ALL;
    private long heard = ALL;
    private long excluded;
    private Phase phase = Phase.STARTED;
    private boolean rule2;
    private boolean armed = true;
    private int tolerates = 2;
    private PoolTable table = pool.table();

    private List<String> alerts() {
        PoolStatus status = PoolStatusBuilder.ofLiveset(liveset)
                .phase(phase)
                .hbdomain(heard)
                .sfdomain(heard)
                .excluded(excluded)
                .statefileAccess(!rule2)
                .sr2(rule2)
                .armed(armed)
                .planExistsFor(tolerates)
                .table(table)
                .build();
        List<HostReport> reports = IntStream.range(0, 3)
                .map(host -> HostSet.contains(heard, host) ? 100 : 60_000)
                .mapToObj(age -> new HostReport(age, age, -1, "", ALL, ALL, ALL, ALL, true, false, false))
                .toList();
        PoolView view = pool.view(status, FakePool.manifests(status, 3, armed, 1024), reports);
        return PageJson.alerts(view).stream().map(PageJson.Alert::sentence).toList();
    }

    private void assertOne(String part) {
        List<String> alerts = alerts();
        assertTrue(alerts.size() == 1 && alerts.get(0).contains(part), alerts::toString);
    }

    @Test
    void shouldStateTheFailoverTime() {
        String json = pool.picture("");
        assertTrue(
                json.contains(FailoverTime.of(pool.config).largestPart()
                        + ". Any wait for disk locks, such as an NFS lease, comes on top."),
                json);
    }

    @Test
    void shouldSayNothingWhileAllIsWell() {
        assertEquals(List.of(), alerts());
    }

    @Test
    void shouldSayThatThePoolTakesFewerFailuresThanWanted() {
        tolerates = 0;
        assertOne("The pool can tolerate 0 host failures, but its target is 1.");
    }

    @Test
    void shouldSayWhatTheLossOfTheDiskMeans() {
        rule2 = true;
        assertOne("do not shut down any host");
    }

    @Test
    void shouldSayThatTheWatchdogIsNotArmed() {
        armed = false;
        assertOne("h1 has no armed watchdog");
    }

    @Test
    void shouldTellAHostThatFellSilentFromOneThatIsLostOrExcluded() {
        heard = HostSet.without(ALL, 2);
        phase = Phase.FH1;
        assertOne("h3 is not responding.");
        phase = Phase.STARTED;
        liveset = heard;
        assertOne("h3 stopped responding on both");
        excluded = HostSet.of(2);
        assertEquals(List.of(), alerts());
    }

    @Test
    void shouldNameSomeVmsThatDoNotRunAndCountTheRest() {
        List<VmRecord> waiting = IntStream.range(0, 7)
                .mapToObj(number -> FakePool.vm(number, "db" + number, 0).withAssignment(null))
                .toList();
        table = new PoolTable(64, 2, true, 1, List.of(), waiting, false, PoolIntent.NONE, Attributes.NONE, List.of());
        List<String> alerts = alerts();
        assertEquals(4, alerts.size(), alerts::toString);
        assertTrue(alerts.get(0).startsWith("VM db0 is down: no host has room"), alerts::toString);
        assertEquals("Also affected: db3, db4, db5, db6.", alerts.get(3));
    }
}
