package dev.liveset.sim.replay;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;

/** Creates objects without running their constructors, as Java serialization does. */
final class BlankObjects {
    private static final ClassValue<Constructor<?>> MAKERS = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
            try {
                // Loaded by name, because the compiler warns about this class. It is meant for serialization libraries.
                Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
                Object instance = factory.getMethod("getReflectionFactory").invoke(null);
                Method maker = factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class);
                return (Constructor<?>) maker.invoke(instance, type, Object.class.getConstructor());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private BlankObjects() {}

    static Object of(Class<?> type) throws ReflectiveOperationException {
        return MAKERS.get(type).newInstance();
    }
}
