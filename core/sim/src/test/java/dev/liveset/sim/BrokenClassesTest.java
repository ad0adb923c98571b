package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

class BrokenClassesTest {
    /** Most bugs are planted only in the release check, which would be late to learn that a line has changed. */
    @Test
    void shouldFindTheLineOfEveryEdit() {
        for (PlantedBug bug : PlantedBug.values()) {
            for (SourceEdit edit : bug.edits()) {
                assertNotEquals(edit.original(), edit.applyTo(edit.original()), bug::name);
            }
        }
    }
}
