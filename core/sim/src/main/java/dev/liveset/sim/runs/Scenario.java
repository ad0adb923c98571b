package dev.liveset.sim.runs;

import dev.liveset.PoolConfig;
import dev.liveset.sim.RunReport;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.Simulation;
import dev.liveset.sim.stories.RunSummary;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A scripted simulation: a pool, and a timeline of faults and expectations. One scenario folder can describe several
 * scenarios; see {@link #of}.
 *
 * @param name distinguishes this scenario from others in the same folder; empty if it is the only one
 * @param pool the configuration of the simulated pool
 * @param settings the background delays and error rates
 * @param seed determines everything that the timeline leaves open, such as how long a boot takes
 * @param timeline the script of faults and expectations, one line per entry
 * @param beginSeconds the virtual time at which the scripted part of the timeline begins, in seconds
 */
public record Scenario(
        String name, PoolConfig pool, SimSettings settings, long seed, List<String> timeline, double beginSeconds) {
    private static final int MANY_HOSTS = 8;

    public Scenario {
        timeline = List.copyOf(timeline);
    }

    /**
     * Creates the scenarios that a scenario folder describes in its setup (key-value settings) and its timeline (a
     * script of faults and expectations). The setup has these keys:
     *
     * <ul>
     *   <li>{@code hosts}: the number of hosts. Several numbers produce one scenario each.
     *   <li>{@code seed}: the random seed.
     *   <li>{@code networks}: the number of networks.
     *   <li>{@code vms}: how many VMs are running at the start (vm1 on h1, and so on), or {@code each} for one per
     *       host. With this key, h1 starts as master. Without it, all hosts start powered off.
     *   <li>{@code late-writes}: the longest time, in seconds, after which a failed write may still reach the disk.
     *   <li>{@code timings}: {@code fast}, {@code balanced}, {@code patient}, or {@code original} for XenServer's
     *       defaults. With {@code vms}, the pool is at rest after 20 s; with {@code balanced} after 60 s, and with
     *       {@code patient} after 200 s.
     *   <li>{@code policy}: {@code xenserver} or {@code majority}. Naming both produces one scenario each.
     *   <li>{@code power}: {@code none}, or {@code fenced} for a power fencer on every host.
     *   <li>{@code each.NAME}: values for {@code $NAME} in the timeline, separated by commas or spaces. Each value
     *       produces one scenario.
     * </ul>
     *
     * @param place maps a setup key to its location, such as a file and line; an error message about that key starts
     *     with this text
     * @throws dev.liveset.LivesetException if the input is invalid; the message says why
     */
    public static List<Scenario> of(Map<String, String> setup, List<String> timeline, UnaryOperator<String> place) {
        return new ScenarioReader(setup, timeline, place).scenarios();
    }

    /** Runs the scenario. The report contains the first invariant or expectation that was violated, if any. */
    public RunReport play() {
        return new Simulation(pool, settings).play(timeline, seed);
    }

    /**
     * Returns a short summary of the report's event log, with only the key events. Pools of more than eight hosts get
     * an even shorter form.
     */
    public List<String> history(RunReport report) {
        return RunSummary.turns(report.story(), beginSeconds, pool.hostCount() > MANY_HOSTS);
    }
}
