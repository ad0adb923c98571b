package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Javadoc shows only the API, and its links and its whole programs work. */
class JavadocTest {
    private static final Path ROOT = Path.of("..");
    private static final Path OVERVIEW = ROOT.resolve("core/src/javadoc/overview.html");
    private static final List<Path> SOURCES = ExportedTypes.sources();

    private static final Pattern MARK = Pattern.compile("@Internal\\b|\\* @hidden\\b(\\s*\\*/\\s*@Internal\\b)?");
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*\\*(.*?)\\*/(?=\\s*(?:@\\w+\\s+)*(\\w*))");
    private static final Set<String> VISIBLE = Set.of("public", "protected", "default", "package");
    private static final Pattern PLAIN_PAGE = Pattern.compile("\\b[A-Z]+\\.md\\b");
    private static final Pattern LINKED_PAGE = Pattern.compile("\\{@docRoot}/manual/(\\w+)\\.html");
    private static final Pattern LINKED_TYPE = Pattern.compile("\\{@link ([\\w.]+)");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code(.*?)}</pre>");

    @Test
    void shouldLeadIntoEveryExportedPackageFromTheFrontPage() throws IOException {
        List<String> linked = matches(LINKED_TYPE, 1, Files.readString(OVERVIEW));
        Set<String> unknown = new TreeSet<>(linked);
        Set<String> leftOut = new TreeSet<>();
        ExportedTypes.ALL.forEach(type -> leftOut.add(type.getPackageName()));
        for (Class<?> type : ExportedTypes.ALL) {
            if (unknown.remove(type.getCanonicalName())) {
                leftOut.remove(type.getPackageName());
            }
        }
        assertEquals(Set.of(), unknown, "these types are not exported");
        assertEquals(Set.of(), leftOut, "the front page names no type of these packages");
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
    void shouldCompileTheExamplesThatHaveImports(@TempDir Path directory) throws IOException {
        List<String> examples = new ArrayList<>(matches(EXAMPLE, 1, Files.readString(OVERVIEW)));
        assertFalse(examples.isEmpty(), "the front page has no example");
        for (Path source : SOURCES) {
            matches(EXAMPLE, 1, Files.readString(source)).stream()
                    .map(example -> example.replaceAll("(?m)^ +\\*", "").strip())
                    .filter(example -> example.startsWith("import "))
                    .forEach(examples::add);
        }
        for (String example : examples) {
            Path file = Files.writeString(directory.resolve("Example.java"), example);
            String[] options = {"-proc:none", "-cp", System.getProperty("java.class.path"), file.toString()};
            ByteArrayOutputStream errors = new ByteArrayOutputStream();
            int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, options);
            assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
        }
    }

    private static List<String> matches(Pattern pattern, int group, String text) {
        return pattern.matcher(text).results().map(match -> match.group(group)).toList();
    }

    private static void assertNone(List<String> problems) {
        assertTrue(problems.isEmpty(), () -> String.join("\n", problems));
    }
}
