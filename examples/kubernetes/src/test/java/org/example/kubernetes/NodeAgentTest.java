package org.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.observer.Fate;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.example.kubernetes.Cluster.Node;
import org.example.kubernetes.Cluster.Taint;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeAgentTest {
    private static final Duration A_WHILE = Duration.ofSeconds(20);

    private final TestPool pool = TestPool.of(3);
    private final SimulatedCluster cluster = new SimulatedCluster(pool);
    private final TestHost h3 = pool.host("h3");
    private final UUID pod = h3.runningVms().iterator().next();

    @AfterEach
    void checkRules() {
        pool.close();
    }

    private Fate fate() {
        return pool.member("h2").fate(h3.id());
    }

    private boolean podRuns() {
        return pool.hostOf(pod).isPresent();
    }

    private void fenceH3() {
        pool.play("power-off h3").runUntil(() -> fate().isFenced());
    }

    private void bootH3() {
        pool.play("power-on h3")
                .runUntil(() -> fate().kind() == Fate.Kind.ALIVE)
                .run(A_WHILE);
    }

    @Test
    void shouldKeepTheTaintAndHoldTheKubeletUntilVolumesAreDetached() {
        cluster.attached.add("h3");
        fenceH3();
        pool.runUntil(this::podRuns);
        assertEquals(List.of(fate().evidence()), List.copyOf(cluster.events.values()));

        bootH3();
        assertEquals(
                Optional.of("the node still has volume attachment disk"),
                cluster.agent("h3").poll());
        assertFalse(cluster.agent("h3").hasVmsHere());

        cluster.attached.clear();
        pool.runUntil(cluster.agent("h3")::hasVmsHere);
        assertEquals(Taint.NONE, cluster.taintOf("h3"));
    }

    @Test
    void shouldNotTaintTheNextIncarnationByALateOrRepeatedCall() {
        List<Node> late = new ArrayList<>();
        cluster.delayedTaints = late;
        fenceH3();
        Fate fenced = fate();
        pool.runUntil(() -> !late.isEmpty());
        bootH3();

        cluster.delayedTaints = null;
        late.forEach(cluster::taint);
        cluster.agent("h1").restartVmsOf(fenced);

        assertEquals(List.of(), cluster.tainted);
        assertEquals(Optional.of(h3), pool.hostOf(pod));
        assertEquals(1, cluster.events.size());
    }

    @Test
    void shouldNotTaintAfterACleanDeparture() {
        cluster.drain(h3);
        pool.await(h3.member().leaveForReboot());
        pool.play("power-off h3").run(A_WHILE);

        assertEquals(Fate.Kind.LEFT, fate().kind());
        assertEquals(List.of(), cluster.tainted);
    }

    @Test
    void shouldNeitherStartTheKubeletOfAnUnarmedHostNorTaintItForSilence() {
        pool.play("disarm h3").run(A_WHILE);
        assertEquals(Fate.Kind.ALIVE, fate().kind());
        assertEquals(OptionalLong.empty(), h3.member().protectedIncarnation());
        assertTrue(cluster.agent("h3").poll().isPresent());

        pool.play("freeze h3 for 60").run(A_WHILE);
        assertEquals(Fate.Kind.SILENT_BUT_UNARMED, fate().kind());
        assertEquals(List.of(), cluster.tainted);
    }

    @Test
    void shouldLeaveTheTaintOfAnAdministratorAlone() {
        cluster.setTaint("h3", Taint.FOREIGN);
        fenceH3();
        bootH3();

        assertEquals(Taint.FOREIGN, cluster.taintOf("h3"));
        assertFalse(cluster.agent("h3").hasVmsHere());
    }

    @Test
    void shouldLoseNoFenceIfTheMasterFailsWhileTheApiServerIsDown() {
        cluster.isDown = true;
        fenceH3();
        TestHost master = pool.run(A_WHILE).host(pool.member("h1").master().orElseThrow());
        pool.play("power-off " + master).run(A_WHILE);

        cluster.isDown = false;
        pool.runUntil(() -> podRuns() && cluster.events.size() == 2);
        assertEquals(Set.of("h3", master.name()), Set.copyOf(cluster.tainted));
    }

    @Test
    void shouldLeaveThePodsInPlaceAfterABlackout() {
        pool.play("reset h1", "reset h2", "reset h3").runUntil(() -> podRuns() && cluster.events.size() == 3);

        assertEquals(List.of(), cluster.tainted);
    }
}
