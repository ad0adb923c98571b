package dev.liveset.tools.whatif;

import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Collects hosts, VMs and groups by name, and builds the planner's pool from them. */
final class Inventory {

    static final long MAX_MIB = 1L << 40;

    /** The most resources. The planner looks at each of them again and again. */
    private static final int MOST_RESOURCES = 64;

    /** Names that are reserved for settings and results, and so cannot name a resource. */
    private static final Set<String> TAKEN = Set.of(
            "memory",
            "reserved",
            "enabled",
            "alive",
            "rack",
            "labels",
            "requires",
            "order",
            "delay",
            "to",
            "allowed",
            "group",
            "name",
            "memory_mib",
            "reserved_mib",
            "host",
            "migrating_to",
            "protection",
            "start_delay_s",
            "allowed_hosts");

    private final String file;
    private final Warnings cautions;
    private final UnitCheck sizes;
    private final PlannerPool.Builder pool = PlannerPool.builder();
    private final Names hosts = new Names(InputLimit.HOSTS);
    private final Names groups = new Names(InputLimit.NAMES);
    private final Names vms = new Names(InputLimit.NAMES);
    private final List<String> resources = new ArrayList<>();
    private final List<String> halted = new ArrayList<>();

    /**
     * @param file the name to show in errors
     * @param cautions receives the warnings
     */
    Inventory(String file, Warnings cautions) {
        this.file = file;
        this.cautions = cautions;
        this.sizes = new UnitCheck(file);
    }

    /** Names in the order in which they came, each with its line. */
    private static final class Names {
        private final Map<String, Integer> indices = new LinkedHashMap<>();
        private final Map<String, List<Integer>> inSmallLetters = new LinkedHashMap<>();
        private final List<Integer> lines = new ArrayList<>();
        private final InputLimit limit;

        Names(InputLimit limit) {
            this.limit = limit;
        }

        void add(String name, int line, Function<String, RuntimeException> second) {
            Integer former = indices.putIfAbsent(name, lines.size());
            if (former != null) {
                throw second.apply(
                        "a name that was not given before, but '" + name + "' is also in line " + lines.get(former));
            }
            inSmallLetters
                    .computeIfAbsent(name.toLowerCase(Locale.ROOT), unused -> new ArrayList<>(1))
                    .add(lines.size());
            lines.add(line);
            limit.check(lines.size());
        }

        /** The index of the name, or of the only one that differs in nothing but capitals; null for none. */
        Integer find(String name) {
            String normal = normal(name);
            Integer index = indices.get(normal);
            List<Integer> similar = inSmallLetters.getOrDefault(normal.toLowerCase(Locale.ROOT), List.of());
            return index == null && similar.size() == 1 ? similar.get(0) : index;
        }
    }

    static boolean isName(String text) {
        return !text.isBlank() && text.chars().noneMatch(Character::isISOControl);
    }

    /** Composes accented characters, which systems encode differently although they look the same. */
    static String normal(String name) {
        return Normalizer.normalize(name.strip(), Normalizer.Form.NFC);
    }

    static boolean mayBeResource(String name) {
        return isName(name) && !TAKEN.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Whether the inventory has hosts: without any there is nothing to ask about. */
    boolean hasHosts() {
        return !hosts.indices.isEmpty();
    }

    /** Adds a warning. Omit the final full stop. */
    void caution(String sentence) {
        cautions.add(file + ": " + sentence + ".");
    }

    /**
     * Declares a resource other than memory, unless it exists. {@code tooMany} creates the exception if there are too
     * many.
     */
    void resource(String name, Function<String, RuntimeException> tooMany) {
        if (named(name) == null) {
            if (resources.size() == MOST_RESOURCES) {
                throw tooMany.apply(
                        "at most " + MOST_RESOURCES + " different resources, but '" + name + "' is one more");
            }
            resources.add(name);
            pool.resource(name);
        }
    }

    /** Looks up a resource, ignoring case. Returns null if there is none. */
    String named(String name) {
        for (String resource : resources) {
            if (resource.equalsIgnoreCase(name)) {
                return resource;
            }
        }
        return null;
    }

    List<String> resources() {
        return resources;
    }

    /** Adds a host. {@code second} creates the exception for a duplicate name. */
    void add(PlannerHost host, int line, Function<String, RuntimeException> second) {
        hosts.add(host.name(), line, second);
        sizes.host(host, line);
        pool.add(host);
    }

    /** Adds a VM. {@code second} creates the exception for a duplicate name. */
    void add(PlannerVm vm, int line, Function<String, RuntimeException> second) {
        vms.add(vm.name(), line, second);
        sizes.vm(vm, line);
        pool.add(vm);
    }

    /** Adds an anti-affinity group. {@code second} creates the exception for a duplicate name. */
    void add(AntiAffinityGroup group, int line, Function<String, RuntimeException> second) {
        groups.add(group.name(), line, second);
        pool.add(group);
    }

    /** Remembers a VM that does not run and counts as protected by default. */
    void haltedWithoutProtection(String vm) {
        halted.add(vm);
    }

    /** Returns a host's index. {@code unknown} creates the exception for an unknown name. */
    int host(String name, Function<String, RuntimeException> unknown) {
        Integer index = hosts.find(name);
        if (index == null) {
            throw unknown.apply("the name of a host that was given before");
        }
        return index;
    }

    /** Returns a group's index. {@code unknown} creates the exception for an unknown name. */
    int group(String name, Function<String, RuntimeException> unknown) {
        Integer index = groups.find(name);
        if (index == null) {
            throw unknown.apply("the name of an anti-affinity group that was given before");
        }
        return index;
    }

    BitSet hostSet(Iterable<String> names, Function<String, RuntimeException> unknown) {
        BitSet set = new BitSet();
        names.forEach(name -> set.set(host(name, unknown)));
        return set;
    }

    static Protection protection(String text, Function<String, RuntimeException> unknown) {
        return switch (text.toLowerCase(Locale.ROOT).replace(' ', '-').replace('_', '-')) {
            case "protected", "restart" -> Protection.PROTECTED;
            case "best-effort" -> Protection.BEST_EFFORT;
            case "unprotected" -> Protection.UNPROTECTED;
            default -> throw unknown.apply("protected, best-effort or unprotected");
        };
    }

    PlannerPool build() {
        sizes.doubts().forEach(cautions::add);
        if (!halted.isEmpty()) {
            caution(first(halted) + " not running, but " + (halted.size() == 1 ? "is" : "are")
                    + " counted as protected by default; write unprotected for a VM that should stay stopped");
        }
        return Requirements.applied(pool.build());
    }

    private static String first(List<String> names) {
        int more = names.size() - Warnings.SHOWN;
        return String.join(", ", names.subList(0, Math.min(names.size(), Warnings.SHOWN)))
                + (more > 0 ? " and " + more + " more" : "")
                + (names.size() == 1 ? " is" : " are");
    }
}
