package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.Type;

/** The documented API declares its nullness, and neither the library's code nor its Javadoc contradicts that. */
class NullnessTest {
    private static final Pattern DOCUMENTED = Pattern.compile("(?s)/\\*\\*(.*?)\\*/\\s*([^{;/]*)");
    private static final Pattern ALLOWS_NULL =
            Pattern.compile("(?i)\\b(or|otherwise|be) null\\b|\\bnull (if|unless|for|while)\\b");
    private static final List<Class<?>> API = ExportedTypes.ALL;

    @Test
    void shouldMarkEveryType() {
        assertEquals(
                List.of(),
                API.stream()
                        .filter(type -> !type.getNestHost().isAnnotationPresent(NullMarked.class))
                        .toList(),
                "these types need @NullMarked");
    }

    @Test
    void shouldDeclareEveryNullThatTheLibraryReturnsOrPasses() throws Exception {
        NullFlow flow = new NullFlow();
        for (Library library : Library.ALL) {
            for (Path file : library.classFiles()) {
                flow.add(Files.readAllBytes(file));
            }
        }
        Map<String, AnnotatedType> declared = declarations();
        List<String> problems = new ArrayList<>();
        Set<String> reached = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(NullFlow.LITERAL));
        while (!open.isEmpty()) {
            flow.targets(open.remove()).forEach((place, method) -> {
                if (declared.containsKey(place) && !declared.get(place).isAnnotationPresent(Nullable.class)) {
                    problems.add(place + " needs @Nullable, or a check in " + method);
                } else if (reached.add(place)) {
                    open.add(place);
                }
            });
        }
        assertTrue(problems.isEmpty(), () -> String.join("\n", problems));
        assertTrue(reached.contains("dev/liveset/PoolConfig.idOf(I)Ldev/liveset/HostId;"), "a known null was missed");
    }

    private static Map<String, AnnotatedType> declarations() {
        Map<String, AnnotatedType> declared = new HashMap<>();
        for (Class<?> type : API) {
            String owner = Type.getInternalName(type);
            for (Method method : type.getDeclaredMethods()) {
                declare(method, NullFlow.result(owner, method.getName(), Type.getMethodDescriptor(method)), declared);
            }
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                declare(
                        constructor,
                        NullFlow.result(owner, "<init>", Type.getConstructorDescriptor(constructor)),
                        declared);
            }
        }
        return declared;
    }

    private static void declare(Executable code, String result, Map<String, AnnotatedType> declared) {
        if (Modifier.isPublic(code.getModifiers()) && !code.isSynthetic() && !ExportedTypes.isHidden(code)) {
            declared.put(result, code.getAnnotatedReturnType());
            for (int i = 0; i < code.getParameterCount(); i++) {
                declared.put(NullFlow.parameter(result, i), code.getAnnotatedParameterTypes()[i]);
            }
        }
    }

    @Test
    void shouldDeclareEveryNullThatTheJavadocAllows() throws IOException {
        List<String> undeclared = new ArrayList<>();
        for (Class<?> type : API) {
            for (Library library : Library.ALL) {
                Path source = library.sources().resolve(Type.getInternalName(type) + ".java");
                if (Files.exists(source)) {
                    DOCUMENTED
                            .matcher(Files.readString(source))
                            .results()
                            .filter(found -> ALLOWS_NULL
                                    .matcher(found.group(1).replaceAll("[\\s*]+", " "))
                                    .find())
                            .map(found -> found.group(2))
                            .filter(code -> (type.isInterface() || code.contains("public ")) && code.contains("("))
                            .filter(code -> !code.contains("@Nullable") && !code.contains("@Internal"))
                            .forEach(code -> undeclared.add(type.getSimpleName() + ": " + code));
                }
            }
        }
        assertEquals(List.of(), undeclared, "these declarations need @Nullable");
    }
}
