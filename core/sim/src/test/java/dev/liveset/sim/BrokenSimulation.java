package dev.liveset.sim;

import dev.liveset.PoolConfig;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.OptionalInt;

/** A {@link Simulation} of hosts that have a planted bug: the same simulation, in {@link BrokenClasses}. */
public final class BrokenSimulation {
    private final Object simulation;

    BrokenSimulation(BrokenClasses classes, Simulation sound) {
        try {
            Class<?> type = classes.loadClass(Simulation.class.getName());
            Class<?> extras = classes.loadClass(Simulation.Extra.class.getName());
            Method with = type.getDeclaredMethod("with", extras);
            with.setAccessible(true);
            Object copy =
                    type.getConstructor(PoolConfig.class, SimSettings.class).newInstance(sound.pool, sound.settings);
            for (Simulation.Extra extra : sound.extras) {
                copy = with.invoke(copy, extras.getEnumConstants()[extra.ordinal()]);
            }
            simulation = copy;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the planted bug cannot be loaded", e);
        }
    }

    public RunReport run(long seed) {
        return (RunReport) call(simulation, "run", List.of(long.class), seed);
    }

    @SuppressWarnings("unchecked") // Simulation.explain returns it.
    List<String> explain(long seed) {
        return (List<String>) call(simulation, "explain", List.of(long.class), seed);
    }

    OptionalInt eventsOfSafeFailure(long seed) {
        return (OptionalInt) call(simulation, "eventsOfSafeFailure", List.of(long.class), seed);
    }

    public RunReport play(List<String> timeline, long seed) {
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
