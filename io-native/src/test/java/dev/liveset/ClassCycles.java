package dev.liveset;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the groups of classes that all depend on each other. A nested class counts as its outermost one. */
final class ClassCycles {
    private ClassCycles() {}

    static Set<Set<String>> in(Library library) throws IOException {
        Map<String, Set<String>> uses = new HashMap<>();
        for (Path file : library.classFiles()) {
            String name = library.classes()
                    .relativize(file)
                    .toString()
                    .replace(".class", "")
                    .replace('/', '.');
            Set<String> used = uses.computeIfAbsent(outermost(name), any -> new HashSet<>());
            ClassReferences.of(file).classes().forEach(other -> used.add(outermost(other)));
        }
        return in(uses);
    }

    static Set<Set<String>> in(Map<String, Set<String>> uses) {
        Map<String, Set<String>> reached = new HashMap<>();
        uses.keySet().forEach(name -> visit(name, uses, reached.computeIfAbsent(name, any -> new HashSet<>())));
        Set<Set<String>> cycles = new HashSet<>();
        reached.forEach((name, others) -> {
            Set<String> cycle = new TreeSet<>(others);
            cycle.removeIf(other -> !reached.get(other).contains(name));
            if (cycle.size() > 1) {
                cycles.add(cycle);
            }
        });
        return cycles;
    }

    private static void visit(String name, Map<String, Set<String>> uses, Set<String> reached) {
        if (uses.containsKey(name) && reached.add(name)) {
            uses.get(name).forEach(used -> visit(used, uses, reached));
        }
    }

    private static String outermost(String name) {
        int nested = name.indexOf('$');
        return nested < 0 ? name : name.substring(0, nested);
    }
}
