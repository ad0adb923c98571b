package dev.liveset.sim;

import dev.liveset.PoolConfig;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.OptionalInt;

/** A {@link Simulation} of hosts that have a planted bug: the same simulation, in {@link BrokenClasses}. */
final class BrokenSimulation {
    private final Object simulation;

    /** @param kinds names of the methods of {@link Simulation} that set its options; none takes an argument */
    BrokenSimulation(BrokenClasses classes, PoolConfig pool, SimSettings settings, List<String> kinds) {
        try {
            Object plain = classes.loadClass(Simulation.class.getName())
                    .getConstructor(PoolConfig.class, SimSettings.class)
                    .newInstance(pool, settings);
            for (String kind : kinds) {
                plain = call(plain, kind, List.of());
            }
            simulation = plain;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the planted bug cannot be loaded", e);
        }
    }

    RunReport run(long seed) {
        return (RunReport) call(simulation, "run", List.of(long.class), seed);
    }

    RunReport tell(long seed) {
        return (RunReport) call(simulation, "tell", List.of(long.class), seed);
    }

    @SuppressWarnings("unchecked") // Simulation.explain returns it.
    List<String> explain(long seed) {
        return (List<String>) call(simulation, "explain", List.of(long.class), seed);
    }

    OptionalInt eventsOfSafeFailure(long seed) {
        return (OptionalInt) call(simulation, "eventsOfSafeFailure", List.of(long.class), seed);
    }

    RunReport play(List<String> timeline, long seed) {
        return (RunReport) call(simulation, "play", List.of(List.class, long.class), timeline, seed);
    }

    private static Object call(Object of, String method, List<Class<?>> types, Object... arguments) {
        try {
            return of.getClass()
                    .getMethod(method, types.toArray(Class<?>[]::new))
                    .invoke(of, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException thrown) {
                throw thrown;
            }
            throw new IllegalStateException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the simulation has no method " + method, e);
        }
    }
}
