package dev.liveset;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A published module. The checks of the architecture and the API all read {@link #ALL}, and {@link LibraryTest} compares
 * that list with the BOM, so that no check can overlook a module.
 *
 * @param folder its folder, from the root of the source tree
 * @param descriptor its compiled {@code module-info}
 */
record Library(String folder, ModuleDescriptor descriptor) {
    /** The modules that may use no clock, thread, randomness or I/O. */
    static final List<Library> PURE = Stream.of(
                    "core/base",
                    "core/heartbeat",
                    "core/statefile",
                    "core/fencing",
                    "core/quorum",
                    "core/planner",
                    "core/recovery",
                    "core/protocol")
            .map(Library::in)
            .toList();

    private static final List<String> OTHERS = List.of(
            "core/observer",
            "core/codec",
            "core/host",
            "core/member",
            "core/etcd",
            "core/micrometer",
            "core/sim",
            "core",
            "io-native/linux",
            "io-native");

    static final List<Library> ALL =
            Stream.concat(PURE.stream(), OTHERS.stream().map(Library::in)).toList();

    static Library in(String folder) {
        ModuleFinder finder = ModuleFinder.of(Path.of("..", folder, "target/classes"));
        return new Library(folder, finder.findAll().iterator().next().descriptor());
    }

    String artifact() {
        return "liveset-" + Path.of(folder).getFileName();
    }

    Path sources() {
        return Path.of("..", folder, "src/main/java");
    }

    Path classes() {
        return Path.of("..", folder, "target/classes");
    }

    /** The packages that an application can use, by name, without those that only our own modules share. */
    List<String> exports() {
        return descriptor.exports().stream()
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .sorted()
                .toList();
    }

    /** This module, and ours that an application gets by requiring it. */
    List<Library> withDependencies() {
        List<String> required = descriptor.requires().stream()
                .filter(requires -> requires.modifiers().contains(ModuleDescriptor.Requires.Modifier.TRANSITIVE))
                .map(ModuleDescriptor.Requires::name)
                .toList();
        Stream<Library> below = ALL.stream()
                .filter(other -> required.contains(other.descriptor().name()))
                .flatMap(other -> other.withDependencies().stream());
        return Stream.concat(Stream.of(this), below).distinct().toList();
    }

    List<Path> classFiles() {
        try (Stream<Path> files = Files.walk(classes())) {
            return files.filter(file -> file.toString().endsWith(".class") && !file.endsWith("module-info.class"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
