package dev.liveset.sim.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.agent.step.ChangeInput;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.LastWords;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.replay.ClassShape;
import dev.liveset.replay.Opening;
import dev.liveset.replay.StoredNames;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If a change breaks this test, see FORMATS.md, "Recordings from earlier releases". */
class StoredShapesTest {
    private static final Path SHAPES = Path.of("src/test/resources/dev/liveset/replay/shapes.txt");

    /** The events that are stored field by field. */
    private static final Set<Class<?>> WITHOUT_IMAGE =
            Set.of(Event.Tick.class, Event.PacketReceived.class, Event.StatefileRead.class, Event.SectionWritten.class);

    @Test
    void shouldKnowEveryShapeThatWasEverStored() throws IOException {
        for (List<String> line : lines()) {
            for (String print : line.subList(2, line.size())) {
                Class<?> type = ImageReader.shape(ClassShape.OURS + line.get(0), Integer.parseUnsignedInt(print, 16))
                        .type();
                assertTrue(
                        line.get(1).equals("-") || (constants(type) + ",").startsWith(line.get(1) + ","),
                        () -> "the constants of " + type + " must begin with " + line.get(1));
            }
        }
    }

    @Test
    void shouldListEveryShapeThatIsStoredToday() throws IOException {
        Set<Class<?>> stored = new LinkedHashSet<>();
        Stream.of(Opening.class, ChangeInput.class, Manifest.class, PoolTable.class, LastWords.class)
                .forEach(type -> collect(type, stored));
        Stream.of(Event.class.getDeclaredClasses())
                .filter(type -> Event.class.isAssignableFrom(type) && !WITHOUT_IMAGE.contains(type))
                .forEach(type -> collect(type, stored));
        List<List<String>> lines = lines();
        List<String> unlisted = new ArrayList<>();
        for (Class<?> type : stored) {
            assertTrue(StoredShapes.classes(StoredNames.of(type)).contains(type), type + " needs a row");
            String name = StoredNames.of(type).substring(ClassShape.OURS.length());
            String print =
                    "%08x".formatted(type.isEnum() ? 0 : ClassShape.of(type).print());
            if (!type.isInterface()
                    && lines.stream().noneMatch(line -> line.get(0).equals(name) && line.contains(print))) {
                unlisted.add(name + " " + constants(type) + " " + print);
            }
        }
        assertEquals("", String.join("\n", unlisted), "add these to " + SHAPES);
    }

    @Test
    void shouldNotGuessAtAnUnknownShape() {
        assertThrows(
                ImageReader.OtherReleaseException.class,
                () -> ImageReader.shape(
                        StoredNames.of(Claim.class), ClassShape.of(Claim.class).print() + 1));
    }

    private static List<List<String>> lines() throws IOException {
        return Files.readAllLines(SHAPES).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" ")))
                .toList();
    }

    private static void collect(Type part, Set<Class<?>> stored) {
        if (part instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> collect(argument, stored));
        } else if (part instanceof Class<?> type && type.isArray()) {
            collect(type.getComponentType(), stored);
        } else if (part instanceof Class<?> type && ClassShape.isOurs(type) && stored.add(type)) {
            if (type.isInterface()) {
                Stream.of(type.getPermittedSubclasses()).forEach(kind -> collect(kind, stored));
            } else if (!type.isEnum()) {
                ClassShape.of(type).fields().forEach(field -> collect(field.getGenericType(), stored));
            }
        }
    }

    private static String constants(Class<?> type) {
        String names = Stream.of(type.getDeclaredFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == type)
                .map(Field::getName)
                .collect(Collectors.joining(","));
        return names.isEmpty() ? "-" : names;
    }
}
