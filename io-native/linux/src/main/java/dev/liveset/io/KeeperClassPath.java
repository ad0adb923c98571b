package dev.liveset.io;

import com.sun.jna.Native;
import dev.liveset.LivesetException;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The class path of the keeper's JVM. A JVM cannot start from a jar that is nested in another jar, as in a Spring Boot
 * application, so the keeper's classes in such jars are copied to a temporary jar. Close this once the keeper has
 * started; the keeper keeps that jar open, so it may then be deleted.
 */
final class KeeperClassPath implements AutoCloseable {
    private static final List<Class<?>> ONE_OF_EACH_JAR =
            List.of(KeeperMain.class, LivesetException.class, Native.class);

    private static final Pattern NEEDED = Pattern.compile(
            "dev/liveset/(internal/|words/|io/|io/machine/|io/probe/)?[^/]+\\.class|com/sun/jna/(.+\\.class|linux-[^/]+/.+)");

    private final Set<String> places = new LinkedHashSet<>();
    /** Null if every jar is a file. */
    private Path copy;

    KeeperClassPath() throws IOException {
        List<Class<?>> nested = new ArrayList<>();
        for (Class<?> type : ONE_OF_EACH_JAR) {
            Path place = fileOf(type);
            if (place == null) {
                nested.add(type);
            } else {
                places.add(place.toString());
            }
        }
        if (!nested.isEmpty()) {
            copy = Files.createTempFile("liveset-keeper-", ".jar").toAbsolutePath();
            places.add(copy.toString());
            try {
                copyJarsOf(nested);
            } catch (IOException | RuntimeException e) {
                close();
                throw e;
            }
        }
    }

    /** Returns the value for {@code java -cp}. */
    String text() {
        return String.join(File.pathSeparator, places);
    }

    /** Returns the jar file or directory that holds the class, or null if it is something else. */
    private static Path fileOf(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        URL location = source == null ? null : source.getLocation();
        try {
            return location != null && location.getProtocol().equals("file") ? Path.of(location.toURI()) : null;
        } catch (URISyntaxException | IllegalArgumentException e) {
            return null;
        }
    }

    private void copyJarsOf(List<Class<?>> types) throws IOException {
        Set<String> copied = new HashSet<>();
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Class<?> type : types) {
                JarFile jar = jarOf(type); // The class loader may share it, so it stays open.
                for (JarEntry entry : Collections.list(jar.entries())) {
                    if (NEEDED.matcher(entry.getName()).matches() && copied.add(entry.getName())) {
                        out.putNextEntry(new ZipEntry(entry.getName()));
                        try (InputStream in = jar.getInputStream(entry)) {
                            in.transferTo(out);
                        }
                    }
                }
            }
        }
    }

    private static JarFile jarOf(Class<?> type) throws IOException {
        URL resource = type.getResource(type.getSimpleName() + ".class");
        if (resource != null && resource.openConnection() instanceof JarURLConnection connection) {
            return connection.getJarFile();
        }
        throw new IOException("the class " + type.getName() + " is not in a jar, but at " + resource
                + "; install Liveset and JNA as ordinary jar files");
    }

    @Override
    public void close() {
        try {
            if (copy != null) {
                Files.deleteIfExists(copy);
            }
        } catch (IOException e) {
            // A leftover temporary file does not affect the keeper.
        }
    }
}
