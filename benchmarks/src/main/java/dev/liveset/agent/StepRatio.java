package dev.liveset.agent;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * Compares the cost of a step in two versions. They take turns of a millisecond on one thread, so changes in the
 * machine's speed affect both alike.
 *
 * <p>Arguments: the {@code benchmarks.jar} of the former version, that of the new one, and the number of hosts.
 */
final class StepRatio {
    private static final int STEPS = 4_000;
    private static final int WARM_PAIRS = 1_500;
    private static final int PAIRS = 500;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Object benchmark;
    private final Method step;

    private StepRatio(String jar, int hosts) throws Exception {
        URL[] path = {Path.of(jar).toUri().toURL()};
        Class<?> type = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())
                .loadClass(AgentStepBenchmark.class.getName());
        benchmark = type.getConstructor().newInstance();
        type.getField("hosts").setInt(benchmark, hosts);
        type.getMethod("prepare").invoke(benchmark);
        step = type.getMethod("mixed");
    }

    private double nanos() throws Exception {
        long begun = THREADS.getCurrentThreadCpuTime();
        for (int i = 0; i < STEPS; i++) {
            step.invoke(benchmark);
        }
        return (double) (THREADS.getCurrentThreadCpuTime() - begun) / STEPS;
    }

    public static void main(String[] arguments) throws Exception {
        int hosts = Integer.parseInt(arguments[2]);
        StepRatio former = new StepRatio(arguments[0], hosts);
        StepRatio now = new StepRatio(arguments[1], hosts);
        double[] ratios = new double[PAIRS];
        for (int pair = 0; pair < WARM_PAIRS + PAIRS; pair++) {
            ratios[pair % PAIRS] = now.nanos() / former.nanos();
        }
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "jdk=%d hosts=%d ratio=%.2f, half of all pairs within %.2f to %.2f%n",
                Runtime.version().feature(),
                hosts,
                ratios[PAIRS / 2],
                ratios[PAIRS / 4],
                ratios[3 * PAIRS / 4]);
    }
}
