package dev.liveset.sim;

import dev.liveset.LivesetException;
import dev.liveset.agent.HostAgent;
import dev.liveset.codec.StatefileCodec;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.member.Member;
import dev.liveset.observer.Fate;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.sim.parts.Conditions;
import dev.liveset.statefile.StatefileVdi;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The classes of this library with a planted bug. Its edits are made in copies of the sources, which are compiled against the
 * built classes. All other classes are loaded once more as they are, so that they use the edited ones.
 */
final class BrokenClasses extends ClassLoader {
    private static final String OURS = "dev.liveset.";
    /** Classes whose objects pass between the normal class loader and this one. The base package is shared too. */
    private static final Set<String> SHARED = Set.of(
            SimSettings.class.getName(),
            Conditions.class.getName(),
            RunReport.class.getName(),
            Violation.class.getName(),
            Coverage.class.getName());

    /** In an application server or a Maven plugin, the jars that an edited source needs are not on the class path. */
    static final List<Class<?>> ONE_OF_EACH_JAR = List.of(
            Fate.class,
            LivesetException.class,
            HeartbeatChannel.class,
            StatefileVdi.class,
            FencingPolicy.class,
            LivesetQuorum.class,
            FailoverPlanner.class,
            Hypervisor.class,
            HostAgent.class,
            StatefileCodec.class,
            LivesetHost.class,
            Member.class);

    /** An agent that caught a planted bug itself would keep it from the checkers, which the bug is there to test. */
    static final SourceEdit NO_INVARIANTS =
            SourceEdit.edit("agent/checks/Invariants", "return broken;", "return null;");

    /** The loader that was made last. It is kept because many schedules run with the same bug. */
    private static BrokenClasses last;

    private final PlantedBug bug;
    private final Map<String, byte[]> edited;

    private BrokenClasses(PlantedBug bug, List<SourceEdit> edits) {
        super(BrokenClasses.class.getClassLoader());
        this.bug = bug;
        this.edited = compile(edits);
        // On the module path, the classes of this loader are outside the module that has the shared Conditions.
        Conditions.class.getModule().addExports(Conditions.class.getPackageName(), getUnnamedModule());
    }

    /** Throws {@link LivesetException} when there is no compiler. */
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

    private byte[] built(String name) throws ClassNotFoundException {
        try (InputStream code = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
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
        ToolProvider compiler = ToolProvider.findFirst("javac")
                .orElseThrow(() -> new LivesetException(
                        LivesetException.Code.INVALID_CONFIG,
                        "A bug is planted by compiling it, and this Java has no compiler; run it with a JDK."));
        Path classes = Files.createDirectory(folder.resolve("classes"));
        List<String> arguments =
                new ArrayList<>(List.of("-nowarn", "-proc:none", "-implicit:none", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-d", classes.toString(), "-sourcepath", folder.toString()));
        arguments.addAll(List.of("-cp", classPath()));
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

    /** The jar of every module that an edited source may use, and the libraries on the class path or module path. */
    private static String classPath() {
        Stream<String> modules = ONE_OF_EACH_JAR.stream()
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .map(location -> Path.of(URI.create(location.toString())).toString());
        Stream<String> libraries = ModuleLayer.boot().configuration().modules().stream()
                .flatMap(module -> module.reference().location().stream())
                .filter(location -> "file".equals(location.getScheme()))
                .map(location -> Path.of(location).toString());
        return Stream.concat(modules, libraries).distinct().collect(Collectors.joining(File.pathSeparator))
                + File.pathSeparator
                + System.getProperty("java.class.path");
    }

    /** Everything below the folder and the folder itself, the deepest first. */
    private static List<Path> below(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        }
    }
}
