package dev.liveset.examples.machines;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives the emulated hosts the README's example instead of the daemon.
 *
 * @param files a directory that the machines get under the same path
 * @param archive the class data archive that fits the class path
 * @param drills whether the example runs its own drill; if not, the machines have already passed one
 */
record ReadmeImage(MachineImage linux, Path files, String classPath, Path archive, boolean drills)
        implements HostImage {
    static ReadmeImage withBuiltJar() throws Exception {
        MachineImage linux = MachineImage.make();
        Path jar = MachineImage.PROGRAMS.toRealPath().resolve("liveset.jar");
        Path classes = ReadmeProgram.compile(jar);
        return new ReadmeImage(linux, classes, jar + ":" + classes, jar.resolveSibling("classes.jsa"), false);
    }

    static ReadmeImage fromClone() throws Exception {
        MachineImage linux = MachineImage.make();
        Path jars = ReadmeProgram.buildFromClone();
        try (Stream<Path> files = Files.list(jars)) {
            String classPath = files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(":"));
            linux.archiveClasses(classPath, jars.resolve("classes.jsa"));
            return new ReadmeImage(linux, jars, classPath, jars.resolve("classes.jsa"), true);
        }
    }

    @Override
    public Optional<MachineHardware> nfsServer(Path directory, int port) {
        return Optional.of(MachineHardware.nfsServer(directory, port));
    }

    @Override
    public void writeInitrd(Path initrd, String poolFile) throws Exception {
        Path root = Files.createDirectories(initrd.resolveSibling("root"));
        for (String script : List.of("readme", "nfs-server", "nfs-export", "nfs-client")) {
            Files.copy(MachineImage.SOURCES.resolve(script), root.resolve(script));
        }
        Files.writeString(
                root.resolve("example"),
                "files=" + files + " classes=" + classPath + " archive=" + archive + " drills=" + drills + "\n");
        ReadmeProgram.run(root, "cp -a " + files + " files");
        linux.writeInitrd(initrd, "");
    }

    @Override
    public MachineHardware host(Path directory, int number, int port) throws Exception {
        return linux.drilled(MachineHardware.readmeHost(linux, directory, number, port));
    }
}
