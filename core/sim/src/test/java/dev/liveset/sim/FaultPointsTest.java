package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The 38 fault points that are built into the original (its {@code daemon/fist.c}), each with what it is for us: a timeline
 * for three of our hosts with t = 0.25 s, T = 2 s, W = 4 s, in which the fault meets h2 at 20 s and who may die is known;
 * or a test that has it already; or why there is nothing of the kind here.
 */
@Tag("slow")
class FaultPointsTest {
    /** The hosts that a fault costs. */
    private enum Cost {
        NOBODY,
        /** It must. */
        H2,
        /** It may: the fault is just as long as a timeout. */
        AT_MOST_H2,
        /** A fault of another host comes first. */
        H2_AND_H3
    }

    private record Point(String name, Cost cost, List<String> faults, String coveredBy, String why, int networks) {
        Point on(int count) {
            return new Point(name, cost, faults, coveredBy, why, count);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Point point(String name, Cost cost, String... faults) {
        return new Point(name, cost, List.of(faults), null, null, 1);
    }

    private static Point covered(String name, String test) {
        return new Point(name, null, List.of(), test, null, 1);
    }

    private static Point none(String name, String why) {
        return new Point(name, null, List.of(), null, why, 1);
    }

    /** The line at 20 s, and again every so many seconds, so often. */
    private static String[] again(double every, int times, String... faults) {
        return IntStream.range(0, times)
                .boxed()
                .flatMap(i -> Arrays.stream(faults)
                        .map(fault -> String.format(Locale.ROOT, "%.3f %s", 20 + i * every, fault)))
                .toArray(String[]::new);
    }

    static final List<Point> POINTS = List.of(
            none("init.license.fail", "there is no licence"),
            point("sf.checksum.sticky", Cost.NOBODY, again(0.4, 20, "rot-section h2")),
            point("sf.checksum.once", Cost.NOBODY, "20 rot-section h2", "21 rot-global"),
            point("sf.ioerror.sticky", Cost.H2, "20 fail-storage h2 for 20"),
            point("sf.ioerror.once", Cost.NOBODY, "20 fail-storage h2 for 0.2"),
            covered(
                    "sf.version",
                    "dev.liveset.agent.step.AgentStartStoriesTest#shouldRefuseAnotherGenerationOrVersionAtOnce"),
            covered(
                    "sf.genuuid",
                    "dev.liveset.agent.step.AgentStartStoriesTest#shouldRefuseAnotherGenerationOrVersionAtOnce"),
            point("sf.time.=T2/2+t2", Cost.NOBODY, "20 stall-read h2 for 1.25"),
            point("sf.time.=T2/2+t2.onwrite", Cost.NOBODY, "20 stall-write h2 for 1.25"),
            point("sf.time.<T2", Cost.NOBODY, "20 stall-read h2 for 1.5"),
            point("sf.time.<T2.onwrite", Cost.NOBODY, "20 stall-write h2 for 1.5"),
            point("sf.time.=T2", Cost.AT_MOST_H2, "20 stall-read h2 for 2"),
            point("sf.time.>T2<Ws", Cost.AT_MOST_H2, "20 stall-read h2 for 3"),
            point("sf.time.2Ws", Cost.H2, "20 stall-read h2 for 8"),
            point("sf.time.forever", Cost.H2, "20 hang-storage h2 for 30"),
            point("sf.time.<T2 after write", Cost.AT_MOST_H2, "20 stall-read h2 for 1.938"),
            point("hb.receive.lostpacket", Cost.NOBODY, "20 cut-one-way h1 h2 for 0.25"),
            point("hb.send.lostpacket", Cost.NOBODY, "20 cut-one-way h2 h1 for 0.25", "20 cut-one-way h2 h3 for 0.25"),
            point(
                    "hb.time.=T1/2+t1.sticky",
                    Cost.NOBODY,
                    again(1.25, 8, "cut-one-way h2 h1 for 0.95", "cut-one-way h2 h3 for 0.95")), // a beat and a tick
            point("hb.time.<T1", Cost.NOBODY, "20 freeze h2 for 1.313"),
            point(
                    "hb.time.<T1.sticky",
                    Cost.NOBODY,
                    again(1.75, 8, "cut-one-way h2 h1 for 1.313", "cut-one-way h2 h3 for 1.313")),
            point("hb.time.=T1", Cost.AT_MOST_H2, "20 freeze h2 for 1.75"),
            point("hb.time.>T1<Wh", Cost.AT_MOST_H2, "20 freeze h2 for 2.75"),
            point("hb.time.2Wh", Cost.H2, "20 freeze h2 for 7.5"),
            point("hb.isolate", Cost.H2, "20 split 010 for 20"),
            point("xm.time.<TXapi", Cost.NOBODY, "20 slow-calls h2 for 10", "21 halt-vm 1"),
            point("xm.time.=TXapi", Cost.NOBODY, "20 hang-calls h2 for 3", "21 halt-vm 1"),
            point("xm.time.>TXapi", Cost.NOBODY, "20 hang-calls h2 for 15", "21 halt-vm 1"),
            point("xm.xapi.error", Cost.NOBODY, "20 fail-calls h2 for 15", "21 halt-vm 1"),
            point("bm.interface.down", Cost.H2, "20 cut-network h2 for 20"),
            point("bm.interface.degraded", Cost.NOBODY, "20 pull-cable 1 h2 for 20")
                    .on(2),
            covered(
                    "wd.instance.unavailable",
                    "dev.liveset.agent.step.AgentStartStoriesTest#shouldStopWhenItsWatchdogCannotBeArmed"),
            covered("wd.open", "dev.liveset.runtime.host.AgentDutyTest#shouldTellWhyTheWatchdogCannotBeArmed"),
            point("com.pthread", Cost.H2, "20 crash-agent h2"),
            none("sc.socket", "a host has no control socket: commands come from its own process or its standard input"),
            none(
                    "sc.pthread",
                    "a host has no control socket: commands come from its own process or its standard input"),
            // Ours passes one half of that rendezvous within a step now and then: it is met in the one that shows.
            point(
                    "sm.sleep_in_FH3",
                    Cost.H2_AND_H3,
                    "20 power-off h3 for 20",
                    "20 when h2 fh3 freeze h2 for 8",
                    "20 when h2 fh3done freeze h2 for 8"),
            point(
                    "sm.fence_in_FH3",
                    Cost.H2_AND_H3,
                    "20 power-off h3 for 20",
                    "20 when h2 fh3 reset h2",
                    "20 when h2 fh3done reset h2"));

    static Stream<Point> played() {
        return POINTS.stream().filter(point -> point.cost != null);
    }

    @Test
    void shouldHaveAnAnswerToEachOfThe38() {
        assertEquals(38, POINTS.stream().map(Point::name).distinct().count());
        for (Point point : POINTS) {
            assertEquals(
                    1, (point.cost == null ? 0 : 1) + (point.coveredBy == null ? 0 : 1) + (point.why == null ? 0 : 1));
        }
    }

    @Test
    void shouldNameTestsThatThereAre() throws ClassNotFoundException {
        for (Point point : POINTS) {
            if (point.coveredBy != null) {
                String[] named = point.coveredBy.split("#", 2);
                Method[] methods = Class.forName(named[0]).getDeclaredMethods();
                assertTrue(
                        Arrays.stream(methods)
                                .anyMatch(method -> method.getName().equals(named[1])),
                        point.coveredBy);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("played")
    void shouldCostWhatItMust(Point point) {
        List<String> timeline = new ArrayList<>(List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "4 enable-ha",
                "4 tolerate 1",
                "4 define-vm 1",
                "4 start-vm 1 h2",
                "15 expect-online 111",
                "15 expect-vm 1 h2"));
        timeline.addAll(point.faults);
        timeline.add("100 expect-online 111");
        for (long seed : Campaign.seeds(5)) {
            RunReport report = new Simulation(
                            SimPools.fast(3), SimSettings.calm().withNetworks(point.networks))
                    .play(timeline, seed);
            String story = String.join("\n", report.story());
            assertNull(report.violation(), story);
            Set<String> died = report.story().stream()
                    .filter(line -> line.substring(18).startsWith("dead"))
                    .map(line -> line.substring(11, 13))
                    .collect(Collectors.toCollection(TreeSet::new));
            switch (point.cost) {
                case NOBODY -> assertEquals(Set.of(), died, story);
                case H2 -> assertEquals(Set.of("h2"), died, story);
                case AT_MOST_H2 -> assertTrue(Set.of("h2").containsAll(died), story);
                case H2_AND_H3 -> assertEquals(Set.of("h2", "h3"), died, story);
            }
            assertFalse(runsOnNobody(report.story()), story);
        }
    }

    /** Whether the VM was not started again after it last ended. */
    private static boolean runsOnNobody(List<String> story) {
        int runs = -1;
        int ended = -1;
        for (int i = 0; i < story.size(); i++) {
            String what = story.get(i);
            runs = what.endsWith("VM vm1 runs") ? i : runs;
            boolean lost = runs >= 0
                    && (what.contains("dead (")
                                    && what.startsWith(story.get(runs).substring(11, 13), 11)
                            || what.endsWith("vm1 halted inside"));
            ended = lost ? i : ended;
        }
        return ended > runs;
    }
}
