package dev.liveset.failover.search;

import java.util.HashMap;
import java.util.Map;

/** Argument checks for the planner's inputs. Every message says what to pass instead. */
public final class Checks {

    /** The maximum amount of a resource. It keeps sums over thousands of VMs far from overflowing a long. */
    public static final long MAX_AMOUNT = 1L << 40;

    private Checks() {}

    public static void name(String name, String what) {
        if (name == null || name.isBlank()) {
            throw new IllegalArgumentException("a " + what + " has no name; give one that is not blank");
        }
    }

    public static void amount(long value, String what) {
        if (value < 0 || value > MAX_AMOUNT) {
            throw new IllegalArgumentException(what + " is " + value + "; give 0 to " + MAX_AMOUNT);
        }
    }

    public static Map<String, Long> resources(Map<String, Long> resources, String owner) {
        resources.forEach((name, value) -> {
            // Every copy of a VM comes through here, so the messages are built only if they are needed.
            if (name == null || name.isBlank() || value < 0 || value > MAX_AMOUNT) {
                name(name, "resource of " + owner);
                amount(value, name + " of " + owner);
            }
        });
        return Map.copyOf(resources);
    }

    public static Map<String, Long> added(Map<String, Long> resources, String name, long value) {
        Map<String, Long> all = new HashMap<>(resources);
        all.put(name, value);
        return all;
    }
}
