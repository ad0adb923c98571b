package dev.liveset.statefile.sections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostSectionTest {
    private final HostSection section = new HostSection();
    private final HostSection copy = new HostSection();

    /** By reflection, so that a new field cannot be forgotten. */
    @Test
    void shouldCopyEveryField() throws IllegalAccessException {
        Map<Class<?>, Object> changed = Map.of(
                int.class,
                7,
                long.class,
                7L,
                boolean.class,
                true,
                BootHistory.class,
                new BootHistory(1, 1, BootHistory.Status.ARMED, List.of()));
        for (Field field : HostSection.class.getFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            if (field.get(section) instanceof int[] ages) {
                Arrays.fill(ages, 7);
            } else {
                field.set(section, Objects.requireNonNull(changed.get(field.getType()), field.getName()));
            }
            copy.copyFrom(section);
            assertTrue(Objects.deepEquals(field.get(section), field.get(copy)), field.getName());
        }
    }

    @Test
    void shouldKeepTheAgesOfACopyWhenTheReadBufferIsReused() {
        int[] buffer = IntStream.range(0, 2 * HostSet.MAX_HOSTS).toArray();
        section.leaveAges(index -> buffer[index]);
        copy.copyFrom(section);

        Arrays.fill(buffer, -1);

        assertEquals(-1, section.sinceHeartbeatMillis(3), "the original reads in place");
        assertEquals(3, copy.sinceHeartbeatMillis(3));
        assertEquals(HostSet.MAX_HOSTS + 3, copy.sinceStatefileMillis(3));
    }
}
