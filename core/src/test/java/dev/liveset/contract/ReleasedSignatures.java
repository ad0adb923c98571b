package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the public and protected signatures of built classes with those of a release. A resource lists these as
 * {@code javap -protected} shows them: a line for each type, and one for each member behind the name of its type.
 * An interface also lists the methods that it inherits from Liveset's other interfaces.
 * Further lines list a record's components and a sealed type's subtypes, because adding one breaks patterns and switches.
 */
public final class ReleasedSignatures {
    private static final Pattern TYPE = Pattern.compile(
            "(public|protected) .*?(?:class|interface) ([\\w.$]+)(<.*?>)?( extends .*?)?( implements .*)?");
    private static final Pattern MEMBER = Pattern.compile("([\\w.$]+): .*");

    private ReleasedSignatures() {}

    /** Prints the lines for a new release, given the binary names of its public types. */
    public static void main(String[] types) throws Exception {
        new TreeSet<>(present(ReleasedSignatures.class, Set.of(types))).forEach(System.out::println);
    }

    /** Returns the released signatures that the class path no longer has. The resource is in the package of the anchor. */
    public static List<String> missing(Class<?> anchor, String resource) throws Exception {
        List<String> released = released(anchor, resource);
        return missing(released, present(anchor, types(released)));
    }

    private static List<String> released(Class<?> anchor, String resource) throws IOException {
        try (InputStream list = anchor.getResourceAsStream(resource)) {
            List<String> lines = new String(list.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            assertTrue(lines.size() > 50, () -> resource + " has only " + lines.size() + " lines");
            return lines;
        }
    }

    private static Set<String> types(List<String> lines) {
        return lines.stream().map(ReleasedSignatures::typeOf).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The type that a line is about. */
    private static String typeOf(String line) {
        Matcher member = MEMBER.matcher(line);
        if (member.matches()) {
            return member.group(1);
        }
        Matcher type = TYPE.matcher(line);
        assertTrue(type.matches(), line);
        return type.group(2);
    }

    /** What these types look like now, in lines like those of the release; a type that is gone has none. */
    private static List<String> present(Class<?> anchor, Set<String> types) throws Exception {
        List<Class<?>> found = new ArrayList<>();
        for (String type : types) {
            if (anchor.getResource("/" + type.replace('.', '/') + ".class") != null) {
                found.add(Class.forName(type, false, anchor.getClassLoader()));
            }
        }
        List<String> lines = declared(found);
        for (Class<?> type : found) {
            lines.addAll(closedParts(type));
            lines.addAll(inherited(type));
        }
        return lines;
    }

    /** Returns the lines for the methods that an interface inherits from Liveset's others, and does not declare again. */
    public static List<String> inherited(Class<?> type) {
        List<String> lines = new ArrayList<>();
        for (Class<?> parent : type.isInterface() ? type.getInterfaces() : new Class<?>[0]) {
            if (parent.getName().startsWith("dev.liveset.")) {
                Set<String> own = declared(List.of(type)).stream()
                        .map(ReleasedSignatures::nameAndParameters)
                        .collect(Collectors.toSet());
                Stream.concat(declared(List.of(parent)).stream(), inherited(parent).stream())
                        .filter(line -> line.contains(": public abstract ") || line.contains(": public default "))
                        .filter(line -> !own.contains(nameAndParameters(line)))
                        .forEach(line -> lines.add(type.getName() + line.substring(line.indexOf(": "))));
            }
        }
        return lines;
    }

    private static String nameAndParameters(String line) {
        return line.replaceFirst(".* (\\w+\\(.*\\)).*", "$1");
    }

    private static List<String> declared(List<Class<?>> types) {
        Optional<ToolProvider> javap = ToolProvider.findFirst("javap");
        assumeTrue(javap.isPresent(), "this Java has no javap");
        List<String> arguments = new ArrayList<>(List.of("-protected", "-cp", System.getProperty("java.class.path")));
        types.forEach(type -> arguments.add(type.getName()));
        StringWriter shown = new StringWriter();
        StringWriter errors = new StringWriter();
        int status = javap.get().run(new PrintWriter(shown), new PrintWriter(errors), arguments.toArray(String[]::new));
        assertEquals(0, status, errors::toString);
        return lines(shown.toString());
    }

    /** Returns the line for the components of a record or the subtypes of a sealed type. Other types have none. */
    public static List<String> closedParts(Class<?> type) {
        if (type.isRecord()) {
            return List.of(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getName)
                    .collect(Collectors.joining(", ", type.getName() + ": record(", ")")));
        }
        if (type.isSealed() && !type.isEnum()) {
            return List.of(Arrays.stream(type.getPermittedSubclasses())
                    .map(Class::getSimpleName)
                    .sorted()
                    .collect(Collectors.joining(", ", type.getName() + ": permits ", "")));
        }
        return List.of();
    }

    private static List<String> lines(String shown) {
        List<String> lines = new ArrayList<>();
        String type = "";
        for (String line : shown.lines().map(String::strip).toList()) {
            if (line.endsWith("{")) {
                String head = line.substring(0, line.length() - 1).strip();
                boolean isVisible = TYPE.matcher(head).matches();
                type = isVisible ? typeOf(head) : "";
                if (isVisible) {
                    lines.add(head);
                }
            } else if (line.endsWith(";") && !type.isEmpty()) {
                lines.add(type + ": " + line);
            }
        }
        assertFalse(lines.isEmpty(), "javap shows nothing");
        return lines;
    }

    /** The released lines that no present one keeps; a type may have further interfaces, and a method a default. */
    public static List<String> missing(List<String> released, List<String> present) {
        Set<String> all = new HashSet<>(present);
        List<String> missing = new ArrayList<>();
        for (String line : released) {
            boolean isKept = all.contains(line)
                    || all.contains(line.replace(": public abstract ", ": public default "))
                    || !MEMBER.matcher(line).matches() && present.stream().anyMatch(now -> isSameWithMore(line, now));
            if (!isKept) {
                missing.add(line);
            }
        }
        return missing;
    }

    private static boolean isSameWithMore(String released, String now) {
        String keyword = released.contains("interface ") ? " extends " : " implements ";
        String[] before = released.split(keyword, 2);
        String[] after = now.split(keyword, 2);
        return before[0].equals(after[0])
                && (before.length == 1
                        || after.length == 2 && interfaces(after[1]).containsAll(interfaces(before[1])));
    }

    private static List<String> interfaces(String names) {
        return Arrays.asList(names.split(", ?", -1));
    }
}
