package dev.liveset.sim.cloud;

import java.util.HashSet;
import java.util.Set;

/** A host as the cloud's operator knows it. Each of its tags is a label with the value {@code yes}. */
record Machine(String name, Size size, Set<String> tags) {
    Machine(String name, Size size) {
        this(name, size, new HashSet<>());
    }
}
