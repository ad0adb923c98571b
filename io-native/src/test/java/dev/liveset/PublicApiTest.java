package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every public type that a library module exports has been reviewed, and the Javadoc shows only the API. */
class PublicApiTest {
    private static final Path ROOT = Path.of("..");
    private static final String LIST = "io-native/src/test/resources/dev/liveset/public-types.txt";
    private static final Path OVERVIEW = ROOT.resolve("core/src/javadoc/overview.html");

    private static final Pattern TYPE_NAME = Pattern.compile("dev\\.liveset\\.[\\w.$]+");
    private static final Pattern MARK = Pattern.compile("@Internal\\b|\\* @hidden\\b(\\s*\\*/\\s*@Internal\\b)?");
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*\\*(.*?)\\*/(?=\\s*(?:@\\w+\\s+)*(\\w*))");
    private static final Set<String> VISIBLE = Set.of("public", "protected", "default", "package");
    private static final Pattern PLAIN_PAGE = Pattern.compile("\\b[A-Z]+\\.md\\b");
    private static final Pattern LINKED_PAGE = Pattern.compile("\\{@docRoot}/manual/(\\w+)\\.html");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code(.*?)}</pre>");

    /** The public types of the exported packages by binary name, nested types included. */
    private static final Map<String, Class<?>> TYPES = new TreeMap<>();

    /** The source files of those types, and the packages' descriptions. */
    private static final List<Path> SOURCES = new ArrayList<>();

    @BeforeAll
    static void findExportedTypes() throws Exception {
        for (Library library : Library.ALL) {
            for (String name : library.exports()) {
                addPackage(name, library.sources().resolve(name.replace('.', '/')));
            }
        }
    }

    private static void addPackage(String name, Path folder) throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".java")).toList()) {
                String type = name + "." + file.getFileName().toString().replace(".java", "");
                if (file.endsWith("package-info.java")
                        || addIfVisible(Class.forName(type, false, PublicApiTest.class.getClassLoader()))) {
                    SOURCES.add(file);
                }
            }
        }
    }

    private static boolean addIfVisible(Class<?> type) {
        if (!isVisible(type.getModifiers())) {
            return false;
        }
        TYPES.put(type.getName(), type);
        for (Class<?> nested : type.getDeclaredClasses()) {
            addIfVisible(nested);
        }
        return true;
    }

    @Test
    void shouldHaveEveryPublicTypeOnTheReviewedList() throws IOException {
        Map<String, String> listed = new TreeMap<>();
        for (String line : Files.readAllLines(ROOT.resolve(LIST))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] words = line.strip().split("\\s+", -1);
                assertEquals(2, words.length, () -> LIST + " needs 'api TYPE' or 'internal TYPE', not: " + line);
                listed.put(words[1], words[0]);
            }
        }
        List<String> problems = new ArrayList<>();
        TYPES.forEach((name, type) -> {
            String kind = isInternal(type) ? "internal" : "api";
            String entry = listed.remove(name);
            if (entry == null) {
                problems.add(name + " is a new public type in an exported package. Make it package-private, or move it"
                        + " to a package that is not exported. If an application needs it, add the line 'api " + name
                        + "' to " + LIST + ".");
            } else if (!entry.equals(kind)) {
                problems.add(name + " is listed as '" + entry + "' in " + LIST + ", but the code says '" + kind
                        + "'. Correct the list, or add or remove @Internal and @hidden.");
            }
        });
        listed.keySet().forEach(name -> problems.add(name + " is not public or not exported. Remove it from " + LIST));
        assertNone(problems);
    }

    @Test
    void shouldExposeNoInternalTypeThroughTheApi() {
        List<String> problems = new ArrayList<>();
        for (Class<?> type : TYPES.values()) {
            if (isInternal(type)) {
                continue;
            }
            for (Field field : type.getDeclaredFields()) {
                checkMember(field, field.toGenericString(), problems);
            }
            List<Executable> executables = new ArrayList<>(List.of(type.getDeclaredMethods()));
            executables.addAll(List.of(type.getDeclaredConstructors()));
            executables.forEach(executable -> checkMember(executable, executable.toGenericString(), problems));
        }
        assertNone(problems);
    }

    private static <M extends Member & AnnotatedElement> void checkMember(
            M member, String signature, List<String> problems) {
        if (!isVisible(member.getModifiers()) || member.isSynthetic() || member.isAnnotationPresent(Internal.class)) {
            return;
        }
        for (String name : matches(TYPE_NAME, 0, signature)) {
            if (TYPES.containsKey(name) && isInternal(TYPES.get(name))) {
                problems.add(signature + " exposes the internal type " + name
                        + ". Use an API type instead, or mark the member with @Internal and @hidden.");
            }
        }
    }

    @Test
    void shouldHideExactlyTheInternalsFromJavadoc() throws IOException {
        List<String> problems = new ArrayList<>();
        for (Path file : SOURCES) {
            if (matches(MARK, 1, Files.readString(file)).contains(null)) {
                problems.add(file.getFileName() + " has only one of @hidden and @Internal. End the Javadoc with"
                        + " @hidden, and put @Internal directly after it.");
            }
        }
        assertNone(problems);
    }

    @Test
    void shouldReferToTheManualByWorkingLinks() throws IOException {
        List<String> problems = new ArrayList<>();
        Set<String> linked = new TreeSet<>(matches(LINKED_PAGE, 1, Files.readString(OVERVIEW)));
        for (Path file : SOURCES) {
            String source = Files.readString(file);
            linked.addAll(matches(LINKED_PAGE, 1, source));
            COMMENT.matcher(source)
                    .results()
                    .filter(comment -> VISIBLE.contains(comment.group(2)))
                    .flatMap(comment -> matches(PLAIN_PAGE, 0, comment.group(1)).stream())
                    .forEach(page -> problems.add(file.getFileName() + " names " + page + " in public Javadoc."
                            + " Link to it: <a href=\"{@docRoot}/manual/PAGE.html\">PAGE</a>"));
        }
        try (Stream<Path> pages = Files.walk(ROOT.resolve("core/docs"))) {
            pages.forEach(page -> linked.remove(page.getFileName().toString().replace(".md", "")));
        }
        linked.forEach(page -> problems.add("Javadoc links to the page " + page + ", which is not in core/docs."));
        assertNone(problems);
    }

    @Test
    void shouldCompileTheExampleOnTheFrontPage(@TempDir Path directory) throws IOException {
        List<String> examples = matches(EXAMPLE, 1, Files.readString(OVERVIEW));
        assertFalse(examples.isEmpty(), "the front page has no example");
        for (String example : examples) {
            Path file = Files.writeString(directory.resolve("Example.java"), example);
            String[] options = {"-proc:none", "-cp", System.getProperty("java.class.path"), file.toString()};
            ByteArrayOutputStream errors = new ByteArrayOutputStream();
            int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, options);
            assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
        }
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    /** A nested type needs its own mark, because Javadoc still shows the types that are nested in a hidden one. */
    private static boolean isInternal(Class<?> type) {
        return type.isAnnotationPresent(Internal.class);
    }

    private static List<String> matches(Pattern pattern, int group, String text) {
        return pattern.matcher(text).results().map(match -> match.group(group)).toList();
    }

    private static void assertNone(List<String> problems) {
        assertTrue(problems.isEmpty(), () -> String.join("\n", problems));
    }
}
