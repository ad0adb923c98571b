package dev.liveset;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The API: the public types of the packages that the libraries export to everyone. */
final class ExportedTypes {
    /** All of them, nested ones included. */
    static final List<Class<?>> ALL = Library.ALL.stream()
            .flatMap(library -> library.exports().stream().flatMap(name -> in(library, name)))
            .toList();

    private ExportedTypes() {}

    /** Returns the source files of the types, and the descriptions of their packages. */
    static List<Path> sources() {
        Stream<String> names =
                ALL.stream().flatMap(type -> Stream.of(type.getName(), type.getPackageName() + ".package-info"));
        return names.distinct()
                .flatMap(name -> Library.ALL.stream()
                        .map(library -> library.sources().resolve(name.replace('.', '/') + ".java")))
                .filter(Files::exists)
                .toList();
    }

    /** The planner depends on no other module, so it has an annotation of its own. */
    static boolean isHidden(AnnotatedElement element) {
        return Stream.of(element.getDeclaredAnnotations())
                .anyMatch(mark -> mark.annotationType().getSimpleName().equals("Internal"));
    }

    static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Stream<Class<?>> in(Library library, String packageName) {
        try (Stream<Path> files = Files.list(library.sources().resolve(packageName.replace('.', '/')))) {
            List<String> names = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("\\w+\\.java"))
                    .sorted()
                    .toList();
            return names.stream().flatMap(name -> withNested(load(packageName + "." + name.replace(".java", ""))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        return isVisible(type.getModifiers())
                ? Stream.concat(
                        Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(ExportedTypes::withNested))
                : Stream.empty();
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, ExportedTypes.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}
