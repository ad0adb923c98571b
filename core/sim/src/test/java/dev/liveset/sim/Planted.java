package dev.liveset.sim;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;

/** Calls a method of a test in classes that have a planted bug. */
public final class Planted {
    private Planted() {}

    /** Returns what the method returns, and throws what it throws. Arguments and result are values of Java itself. */
    public static Object call(PlantedBug bug, Class<?> test, String method, Object... arguments) {
        return call(BrokenClasses.of(bug), test, method, arguments);
    }

    static Object call(BrokenClasses classes, Class<?> test, String method, Object... arguments) {
        try {
            Class<?> again = classes.loadClass(test.getName());
            Method found = Arrays.stream(again.getDeclaredMethods())
                    .filter(each -> each.getName().equals(method))
                    .findFirst()
                    .orElseThrow();
            found.setAccessible(true);
            return found.invoke(Modifier.isStatic(found.getModifiers()) ? null : make(again), arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error thrown) {
                throw thrown;
            }
            throw new AssertionError(method + " has thrown", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(method + " cannot be called", e);
        }
    }

    private static Object make(Class<?> test) throws ReflectiveOperationException {
        Constructor<?> constructor = test.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }
}
