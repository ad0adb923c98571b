package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.fencing.VerdictCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks references in both directions: every page and section that the code cites exists in the manual, and every type
 * that the manual names exists in the code. A section is a heading, or a bold term at the start of a table row or
 * paragraph.
 */
class ManualTest {
    private static final Path MANUAL = Path.of("docs");
    private static final Path ROOT = Path.of("..");

    /** The files and folders that may cite the manual. */
    private static final List<String> SOURCES = List.of(
            "core", "io-native", "examples", "benchmarks", ".ci", ".github", "README.md", "CHANGELOG.md", "pom.xml");

    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern BOLD = Pattern.compile("(?m)^(?:\\| |- )?(\\*\\*[^*]+\\*\\*(?:, \\*\\*[^*]+\\*\\*)*)");

    /** The name of a manual page, and the text after it up to the next bracket or semicolon. */
    private static final Pattern PAGE =
            Pattern.compile("(?<![\\w-])(?!README|CHANGELOG|CONTRIBUTING|WORDS)([A-Z][A-Z-]+)\\.md([^)(;<]*)");

    private static final Pattern NUMBERS =
            Pattern.compile("^,? ?(?:§|section )? ?(\\d)\\b(?:(–| to §?| and §?)(\\d)\\b)?");
    private static final Pattern STEPS = Pattern.compile("\\bsteps? (\\d)(?: and (\\d))?");
    private static final Pattern QUOTED = Pattern.compile("^,? ?\"([^\"]+)\"");

    /** Names that are cited without a page. */
    private static final Pattern RECOVERY_RULE = Pattern.compile("\\bE([1-9]\\d?)\\b");

    private static final Pattern SURVIVAL_RULE = Pattern.compile("\\b[Rr]ules? (\\d)(?: and (\\d))?\\b");
    private static final Pattern RELATION = Pattern.compile("\\bR([1-9])\\b");
    private static final Pattern LEMMA = Pattern.compile("\\b[Ll]emmas? (\\d+)(?: (?:to|and) (\\d+))?");
    private static final Pattern ITALICS = Pattern.compile("<i>([A-Z][\\w -]{2,40})</i>");

    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern CODE = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:\\.[\\w.]+)?`");
    private static final Pattern DECLARED = Pattern.compile("\\b(?:class|interface|enum|record) (\\w+)");

    @Test
    void shouldHaveEverySectionThatIsCited() throws Exception {
        Manual manual = Manual.read();
        Set<String> missing = new TreeSet<>();
        int citations = 0;
        for (Path file : files(".java", ".md", ".txt", ".yml", ".sh", "pom.xml")) {
            if (file.endsWith("ManualTest.java")) {
                continue; // It cites missing sections on purpose.
            }
            List<String> cited = cited(file, Files.readString(file));
            citations += cited.size();
            for (String one : cited) {
                if (!manual.has(one)) {
                    missing.add(ROOT.relativize(file) + " cites " + one);
                }
            }
        }
        assertEquals(Set.of(), missing);
        assertTrue(citations > 200, "only " + citations + " citations were found");
    }

    @Test
    void shouldHaveTheRuleOfEveryVerdict() throws Exception {
        Manual manual = Manual.read();
        Set<String> missing = new TreeSet<>();
        for (VerdictCode code : VerdictCode.values()) {
            List<String> cited = named(code.rule());
            assertTrue(cited.size() > 1, () -> code + " names no section: " + code.rule());
            cited.stream().filter(one -> !manual.has(one)).forEach(one -> missing.add(code + " cites " + one));
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldNoticeWhatIsMissing() throws Exception {
        Manual manual = Manual.read();
        String text = "(GONE.md), (PROTOCOL.md §9), PROTOCOL.md §5, step 7, rule E11, survival rule 4, lemma 12,"
                + " <i>No such thing</i>";
        List<String> missing = cited(Path.of("core/src/main/java/dev/liveset/agent/Any.java"), text).stream()
                .filter(one -> !manual.has(one))
                .toList();
        assertEquals(7, missing.size(), missing::toString);
    }

    @Test
    void shouldHaveNoBrokenLinks() throws Exception {
        Set<String> broken = new TreeSet<>();
        for (Path page : files(".md")) {
            for (MatchResult link : all(LINK, Files.readString(page))) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                boolean leads = link.group(1).startsWith("http") || Files.exists(target);
                if (leads && link.group(2) != null) {
                    leads = headings(target).anyMatch(heading -> anchor(heading).equals(link.group(2)));
                }
                if (!leads) {
                    broken.add(ROOT.relativize(page) + " links to " + link.group());
                }
            }
        }
        assertEquals(Set.of(), broken);
    }

    @Test
    void shouldNameOnlyTypesThatExist() throws Exception {
        Set<String> declared = new HashSet<>();
        for (Path file : files(".java")) {
            all(DECLARED, Files.readString(file)).forEach(type -> declared.add(type.group(1)));
        }
        Set<String> unknown = new TreeSet<>();
        List<Path> pages = new ArrayList<>(pages());
        pages.addAll(List.of(
                ROOT.resolve("README.md"), ROOT.resolve("core/README.md"), ROOT.resolve(".github/CONTRIBUTING.md")));
        for (Path page : pages) {
            for (MatchResult name : all(CODE, Files.readString(page))) {
                if (!declared.contains(name.group(1))) {
                    unknown.add(page.getFileName() + " names " + name.group(1));
                }
            }
        }
        assertEquals(Set.of(), unknown);
    }

    /** Returns the citations in a file as {@code PAGE:name}. An empty page means that any page may have the name. */
    private static List<String> cited(Path file, String content) {
        String text = content.replaceAll("\"\\s*\\+\\s*\"", "")
                .lines()
                .map(String::strip)
                .map(line -> line.startsWith("* ") || line.startsWith("// ")
                        ? line.substring(2).strip()
                        : line)
                .filter(line -> !line.isEmpty() && !line.startsWith("import "))
                .collect(Collectors.joining(" "));
        List<String> cited = citedWithPage(text);
        boolean isPlanner =
                file.toString().contains("failover") || file.toString().contains("PLANNER");
        boolean isCode = file.toString().contains("src") && !file.toString().contains("resources");
        if (isCode) {
            addNumbers(cited, SURVIVAL_RULE, text, "PROTOCOL:survival rule ");
            addNumbers(cited, RECOVERY_RULE, text, "RECOVERY:E");
            all(ITALICS, text).forEach(name -> cited.add(":" + name.group(1)));
            if (!isPlanner && file.toString().contains("main")) {
                addNumbers(cited, RELATION, text, "PROTOCOL:R");
            }
        }
        addNumbers(cited, LEMMA, text, "PLANNER:lemma ");
        return cited;
    }

    private static List<String> citedWithPage(String text) {
        List<String> cited = new ArrayList<>();
        if (!text.contains(".md")) {
            return cited;
        }
        for (MatchResult page : all(PAGE, text)) {
            String name = page.group(1);
            String rest = page.group(2);
            cited.add(name + ":");
            addNumbers(cited, NUMBERS, rest, name + ":§");
            all(STEPS, rest).stream().limit(1).forEach(step -> {
                cited.add(name + ":step " + step.group(1));
                if (step.group(2) != null) {
                    cited.add(name + ":step " + step.group(2));
                }
            });
            all(QUOTED, rest).forEach(quoted -> cited.add(name + ":" + quoted.group(1)));
        }
        return cited;
    }

    /** Returns the citations in the rule of a verdict, which lists section names after the page and a colon. */
    private static List<String> named(String rule) {
        List<String> cited = citedWithPage(rule);
        for (MatchResult page : all(PAGE, rule)) {
            String[] parts = page.group(2).split(": ", 2);
            for (String part : parts.length < 2 ? new String[0] : parts[1].split(", ", -1)) {
                cited.add(page.group(1) + ":" + part);
            }
        }
        return cited;
    }

    private static void addNumbers(List<String> cited, Pattern pattern, String text, String prefix) {
        for (MatchResult found : all(pattern, text)) {
            cited.add(prefix + found.group(1));
            String last = found.groupCount() > 1 ? found.group(found.groupCount()) : null;
            if (last != null) {
                cited.add(prefix + last);
            }
        }
    }

    private static List<MatchResult> all(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.results().toList();
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> pages = Files.walk(MANUAL)) {
            return pages.filter(page -> page.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    private static List<Path> files(String... endings) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String source : SOURCES) {
            collect(ROOT.resolve(source), found);
        }
        return found.stream()
                .filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                .toList();
    }

    /** Stays out of the build's folders, in which other modules are deleting files. */
    private static void collect(Path path, List<Path> found) throws IOException {
        if (!Files.isDirectory(path)) {
            found.add(path);
        } else if (!path.endsWith("target")) {
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    collect(child, found);
                }
            }
        }
    }

    private static Stream<String> headings(Path page) throws IOException {
        return all(HEADING, Files.readString(page)).stream().map(heading -> heading.group(1));
    }

    /** Returns the link anchor that GitHub generates for a heading. */
    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
    }

    /** The names of all sections by page. */
    private record Manual(Map<String, Set<String>> names) {
        static Manual read() throws IOException {
            Map<String, Set<String>> names = new TreeMap<>();
            for (Path page : pages()) {
                String text = Files.readString(page);
                Set<String> found = headings(page).map(Manual::plain).collect(Collectors.toCollection(TreeSet::new));
                for (MatchResult bold : all(BOLD, text)) {
                    for (String word : bold.group(1).split(", ", -1)) {
                        found.add(plain(word));
                    }
                }
                all(Pattern.compile("(?m)^\\| (R\\d) \\|"), text).forEach(row -> found.add(plain(row.group(1))));
                names.put(page.getFileName().toString().replace(".md", ""), found);
            }
            return new Manual(names);
        }

        private static String plain(String name) {
            return name.toLowerCase(Locale.ROOT)
                    .replaceAll("[*`.\"]", "")
                    .replace('_', ' ')
                    .replaceFirst("^(?:the|a|an) ", "")
                    .strip();
        }

        boolean has(String citation) {
            int colon = citation.indexOf(':');
            String page = citation.substring(0, colon);
            String name = plain(citation.substring(colon + 1));
            Set<String> where = page.isEmpty() ? names.keySet() : Set.of(page);
            return where.stream()
                    .filter(names::containsKey)
                    .anyMatch(candidate -> name.isEmpty() || hasName(names.get(candidate), name));
        }

        private static boolean hasName(Set<String> sections, String name) {
            if (name.startsWith("§")) {
                return sections.stream().anyMatch(section -> section.startsWith(name.substring(1) + " "));
            }
            Pattern whole = Pattern.compile("\\b" + Pattern.quote(name) + "\\b");
            return sections.stream().anyMatch(section -> whole.matcher(section).find());
        }
    }
}
