package dev.liveset.sim;

import dev.liveset.LivesetException;
import dev.liveset.sim.parts.Conditions;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * The classes of this library with a planted bug. Its edits are made in copies of the sources, which are compiled against the
 * built classes. All other classes are loaded once more as they are, so that they use the edited ones.
 */
final class BrokenClasses extends ClassLoader {
    private static final String OURS = "dev.liveset.";
    /** Classes whose objects pass between the normal class loader and this one. The base module is shared too. */
    private static final Set<String> SHARED = Set.of(
            SimSettings.class.getName(),
            Conditions.class.getName(),
            RunReport.class.getName(),
            Violation.class.getName(),
            Coverage.class.getName());

    private static final String BASE = LivesetException.class
            .getProtectionDomain()
            .getCodeSource()
            .getLocation()
            .toString();

    /** An agent that caught a planted bug itself would keep it from the checkers, which the bug is there to test. */
    static final SourceEdit NO_INVARIANTS = SourceEdit.edit("Invariants", "return broken;", "return null;");

    /** The loader that was made last. It is kept because many schedules run with the same bug. */
    private static BrokenClasses last;

    private final PlantedBug bug;
    private final Map<String, byte[]> edited;

    private BrokenClasses(PlantedBug bug, List<SourceEdit> edits) {
        super(BrokenClasses.class.getClassLoader());
        this.bug = bug;
        this.edited = compile(edits);
    }

    static synchronized BrokenClasses of(PlantedBug bug) {
        if (last == null || last.bug != bug) {
            last = new BrokenClasses(
                    bug,
                    Stream.concat(bug.edits().stream(), Stream.of(NO_INVARIANTS))
                            .toList());
        }
        return last;
    }

    /** Like {@link #of}, but the agents still check their own invariants. */
    static BrokenClasses withInvariants(List<SourceEdit> edits) {
        return new BrokenClasses(null, edits);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        int nested = name.indexOf('$');
        boolean isShared = !name.startsWith(OURS)
                || name.indexOf('.', OURS.length()) < 0
                || String.valueOf(getParent().getResource(fileOf(name))).contains(BASE)
                || SHARED.contains(nested < 0 ? name : name.substring(0, nested));
        if (isShared) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] code = edited.containsKey(name) ? edited.get(name) : built(name);
        return defineClass(name, code, 0, code.length);
    }

    private static String fileOf(String name) {
        return name.replace('.', '/') + ".class";
    }

    private byte[] built(String name) throws ClassNotFoundException {
        try (InputStream code = getParent().getResourceAsStream(fileOf(name))) {
            if (code == null) {
                throw new ClassNotFoundException(name);
            }
            return code.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static Map<String, byte[]> compile(List<SourceEdit> edits) {
        Map<String, String> sources = new TreeMap<>();
        for (SourceEdit edit : edits) {
            sources.put(edit.file(), edit.applyTo(sources.getOrDefault(edit.file(), edit.original())));
        }
        try {
            Path folder = Files.createTempDirectory("liveset-bug");
            try {
                return compile(sources, folder);
            } finally {
                for (Path file : below(folder)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the bug cannot be planted", e);
        }
    }

    private static Map<String, byte[]> compile(Map<String, String> sources, Path folder) throws IOException {
        ToolProvider compiler = ToolProvider.findFirst("javac").orElseThrow();
        Path classes = Files.createDirectory(folder.resolve("classes"));
        List<String> arguments =
                new ArrayList<>(List.of("-nowarn", "-proc:none", "-implicit:none", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-d", classes.toString(), "-sourcepath", folder.toString()));
        arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
        for (Map.Entry<String, String> source : sources.entrySet()) {
            Path file = folder.resolve(source.getKey() + ".java");
            Files.createDirectories(file.getParent());
            arguments.add(Files.writeString(file, source.getValue()).toString());
        }
        StringWriter output = new StringWriter();
        PrintWriter printer = new PrintWriter(output);
        if (compiler.run(printer, printer, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("the planted bug does not compile:\n" + output);
        }
        Map<String, byte[]> compiled = new HashMap<>();
        for (Path file : below(classes)) {
            if (Files.isRegularFile(file)) {
                String path = classes.relativize(file).toString();
                String name = path.substring(0, path.length() - ".class".length());
                compiled.put(name.replace(file.getFileSystem().getSeparator(), "."), Files.readAllBytes(file));
            }
        }
        return compiled;
    }

    /** Everything below the folder and the folder itself, the deepest first. */
    static List<Path> below(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
