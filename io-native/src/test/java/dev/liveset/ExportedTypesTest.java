package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.member.HostView;
import dev.liveset.member.Journal;
import dev.liveset.member.Member;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The API is what the guides and the samples show, and what the signatures of that need. */
class ExportedTypesTest {
    private static final int MOST_TYPES = 225;
    private static final Path ROOT = Path.of("..");

    private static final List<String> GUIDES = List.of("README.md", "core/docs/embed", "core/docs/operate");

    private static final List<String> SAMPLES = List.of(
            "examples/consumer/src",
            "examples/stack/src",
            "examples/qemu/src",
            "examples/spring/src",
            "examples/kubernetes/src");

    /** The types that a newcomer meets first. Their nested types count too. */
    private static final Set<Class<?>> WITHOUT_HIDDEN_MEMBERS = Set.of(
            Member.class,
            Pool.class,
            PoolClient.class,
            PoolOperations.class,
            PoolView.class,
            HostView.class,
            VmView.class,
            Journal.class,
            LivesetHost.class,
            HeartbeatChannel.class,
            StatefileVdi.class,
            LivesetQuorum.class,
            FencingPolicy.class,
            FailoverPlanner.class);

    private static final Pattern CODE_IN_GUIDE = Pattern.compile("(?s)```java.*?```|`[^`\n]+`");
    private static final Pattern TYPE_IN_GUIDE = Pattern.compile("(?<=`)[A-Z]\\w+(?=[`.(])");
    private static final Pattern CODE_IN_JAVADOC = Pattern.compile("(?s)<pre>\\{@code.*?}</pre>");
    private static final Pattern OUR_IMPORT = Pattern.compile("import (static )?dev\\.liveset\\..*");
    private static final Pattern OUR_TYPE = Pattern.compile("dev\\.liveset(\\.[a-z]+)*\\.[A-Z][\\w$]*");

    private static final Map<String, Class<?>> BY_NAME =
            ExportedTypes.ALL.stream().collect(Collectors.toMap(Class::getName, type -> type));

    @Test
    void shouldStaySmall() {
        assertTrue(ExportedTypes.ALL.size() <= MOST_TYPES, ExportedTypes.ALL.size() + " types are exported");
    }

    @Test
    void shouldExportOnlyWhatAGuideASampleOrASignatureNeeds() throws IOException {
        List<String> shown = new ArrayList<>();
        for (Path guide : below(GUIDES, ".md")) {
            matches(CODE_IN_GUIDE, Files.readString(guide)).forEach(shown::add);
        }
        for (Path sample : below(SAMPLES, ".java")) {
            matches(OUR_IMPORT, Files.readString(sample)).forEach(shown::add);
        }
        for (Path source : ExportedTypes.sources()) {
            if (source.endsWith("package-info.java")) {
                matches(CODE_IN_JAVADOC, Files.readString(source)).forEach(shown::add);
            }
        }
        assertEquals(
                List.of(),
                notNeededBy(String.join("\n", shown)),
                "Make these package-private, move them to a package that is not exported, or show them in a guide.");
    }

    @Test
    void shouldNoticeATypeThatNothingNeeds() {
        List<Class<?>> unneeded = notNeededBy("`FencingPolicy`");

        assertTrue(unneeded.contains(Member.class));
        assertTrue(!unneeded.contains(FencingPolicy.class) && !unneeded.contains(PoolConfig.Policy.class));
    }

    @Test
    void shouldShowNoTypeOfTheEngineInAGuideOrASample() throws IOException {
        Set<String> engine = new HashSet<>();
        for (Library library : Library.ALL) {
            library.classFiles()
                    .forEach(file -> engine.add(file.getFileName().toString().replace(".class", "")));
        }
        ExportedTypes.ALL.forEach(type -> engine.remove(type.getSimpleName()));
        List<String> shown = new ArrayList<>();
        for (Path guide : below(GUIDES, ".md")) {
            matches(TYPE_IN_GUIDE, Files.readString(guide))
                    .filter(engine::contains)
                    .forEach(name -> shown.add(guide + " names " + name));
        }
        for (Path sample : below(SAMPLES, ".java")) {
            matches(OUR_TYPE, Files.readString(sample))
                    .filter(name -> !BY_NAME.containsKey(name) && !name.startsWith("dev.liveset.contract."))
                    .forEach(name -> shown.add(sample + " uses " + name));
        }
        assertEquals(List.of(), shown, "Export these types, or show another way.");
    }

    @Test
    void shouldHideNoType() {
        assertEquals(
                List.of(),
                ExportedTypes.ALL.stream().filter(ExportedTypes::isHidden).toList());
    }

    @Test
    void shouldHideNoMemberOfTheMainTypes() {
        assertEquals(
                List.of(),
                ExportedTypes.ALL.stream()
                        .filter(type -> WITHOUT_HIDDEN_MEMBERS.contains(type.getNestHost()))
                        .flatMap(ExportedTypesTest::members)
                        .filter(ExportedTypes::isHidden)
                        .toList());
    }

    @Test
    void shouldNameOnlyExportedTypesInSignatures() {
        assertEquals(
                List.of(),
                ExportedTypes.ALL.stream()
                        .flatMap(ExportedTypesTest::signatures)
                        .filter(signature -> !matches(OUR_TYPE, signature).allMatch(BY_NAME::containsKey))
                        .toList(),
                "Use an exported type instead, or mark the member with @Internal and @hidden.");
    }

    /** Returns the exported types that the code does not name, and that no signature leads to from those that it does. */
    private static List<Class<?>> notNeededBy(String code) {
        Set<Class<?>> needed = new HashSet<>();
        Deque<Class<?>> open = new ArrayDeque<>();
        for (Class<?> type : ExportedTypes.ALL) {
            String name =
                    type.getCanonicalName().substring(type.getPackageName().length() + 1);
            if (Pattern.compile("\\b" + Pattern.quote(name) + "\\b")
                    .matcher(code)
                    .find()) {
                open.add(type);
            }
        }
        while (!open.isEmpty()) {
            Class<?> type = open.remove();
            if (needed.add(type)) {
                open.add(type.getNestHost());
                if (type.isSealed()) {
                    open.addAll(List.of(type.getPermittedSubclasses()));
                }
                Stream.concat(Stream.of(type.getInterfaces()).map(Class::getName), signatures(type))
                        .flatMap(signature -> matches(OUR_TYPE, signature))
                        .map(BY_NAME::get)
                        .filter(Objects::nonNull)
                        .forEach(open::add);
            }
        }
        return ExportedTypes.ALL.stream().filter(type -> !needed.contains(type)).toList();
    }

    /** Returns the signatures of the members that the Javadoc shows. */
    private static Stream<String> signatures(Class<?> type) {
        return members(type)
                .filter(member -> !ExportedTypes.isHidden(member))
                .map(member -> member instanceof Field field
                        ? field.toGenericString()
                        : ((Executable) member).toGenericString());
    }

    private static Stream<AccessibleObject> members(Class<?> type) {
        return Stream.<java.lang.reflect.Member[]>of(
                        type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
                .flatMap(Stream::of)
                .filter(member -> ExportedTypes.isVisible(member.getModifiers()) && !member.isSynthetic())
                .map(AccessibleObject.class::cast);
    }

    private static List<Path> below(List<String> places, String ending) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String place : places) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(place))) {
                files.filter(file -> file.toString().endsWith(ending)).forEach(found::add);
            }
        }
        return found;
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group);
    }
}
