package dev.liveset.recovery;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.TreeSet;

/** Finds a wrapper that leaves a method to the port's default, which would silently bypass the wrapped hypervisor. */
final class WrapperCheck {
    /** Tests wrap the test kit's hypervisor in order to leave abilities out. */
    private static final String TEST_KIT = "dev.liveset.sim.TestHypervisor";

    private static final String ATTACH = "attach(PoolLink)";
    private static final String SHORT_ATTACH = "attach(Supplier)";

    private final Set<Hypervisor> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    void check(Hypervisor wrapper) {
        if (!seen.add(wrapper)) {
            return;
        }
        for (Class<?> type = wrapper.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && Hypervisor.class.isAssignableFrom(field.getType())) {
                    check(wrapper, field);
                }
            }
        }
    }

    private void check(Hypervisor wrapper, Field field) {
        Hypervisor wrapped = read(wrapper, field);
        Class<?> inner = wrapped == null ? field.getType() : wrapped.getClass();
        // An unknown hypervisor may implement anything.
        Set<String> lost = inner.getName().equals(TEST_KIT) ? new TreeSet<>() : defaultsOf(wrapper.getClass());
        if (!inner.isInterface()) {
            lost.removeAll(defaultsOf(inner));
        }
        if (passesLinkOn(wrapper.getClass(), inner)) {
            lost.removeAll(Set.of(SHORT_ATTACH, ATTACH));
        }
        lost.remove("runsVmsAsChildren"); // Its default is the safe answer.
        lost.remove("setUp"); // It only fails early, and a wrapper that is older than the method must still start.
        lost.remove("runningOn"); // It only checks an operator's word, and the same holds for older wrappers.
        if (!lost.isEmpty()) {
            throw new IllegalArgumentException(wrapper.getClass().getName() + " wraps the hypervisor in its field "
                    + field.getName() + ", but does not pass on " + lost + ", so the pool would lose what they guard."
                    + " Let it extend ForwardingHypervisor, or override these methods.");
        }
        if (wrapped != null) {
            check(wrapped);
        }
    }

    /** The short form of {@code attach} reaches every hypervisor, and the other only one that implements it. */
    private static boolean passesLinkOn(Class<?> wrapper, Class<?> inner) {
        Set<String> missing = defaultsOf(wrapper);
        boolean innerTakesLink = !inner.isInterface() && !defaultsOf(inner).contains(ATTACH);
        return !missing.contains(SHORT_ATTACH) || (!missing.contains(ATTACH) && innerTakesLink);
    }

    /** Returns null if the field is not set yet, or its module is closed. */
    private static Hypervisor read(Hypervisor wrapper, Field field) {
        try {
            return field.trySetAccessible() ? (Hypervisor) field.get(wrapper) : null;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the names of the methods that the class leaves to the port. */
    private static Set<String> defaultsOf(Class<?> type) {
        Set<String> names = new TreeSet<>();
        Arrays.stream(type.getMethods())
                .filter(method -> method.isDefault() && method.getDeclaringClass() == Hypervisor.class)
                .forEach(method -> names.add(nameOf(method)));
        return names;
    }

    private static String nameOf(Method method) {
        return switch (method.getName()) {
            case "stop" -> "stop(VmStop)";
            case "attach" -> method.getParameterTypes()[0] == PoolLink.class ? ATTACH : SHORT_ATTACH;
            default -> method.getName();
        };
    }
}
