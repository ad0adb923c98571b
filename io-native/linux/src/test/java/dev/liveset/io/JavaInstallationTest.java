package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class JavaInstallationTest {
    private static final String COPY_JAVA = """
            mkdir jdk && cp -rs "$0/bin" "$0/lib" "$0/conf" jdk
            for file in bin/java lib/libjli.so lib/libjava.so lib/server/libjvm.so; do
                cp --remove-destination "$0/$file" "jdk/$file"
            done
            """;

    @TempDir
    Path directory;

    /** An application on a machine where JNA cannot unpack its library, and whose Java is then removed. */
    public static void main(String[] args) throws Exception {
        var unused = LinuxHost.in(Path.of("state")).member();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("liveset-java-files")) {
                thread.join();
            }
        }
        System.out.println(JavaInstallation.problems().size());
        Files.move(Path.of("jdk"), Path.of("gone"));
        System.out.println(JavaInstallation.problems().size());
        System.out.println(new ProcessBuilder("true").start().waitFor());
        System.out.println(ZoneId.of("Europe/Oslo"));
        System.out.println(Cipher.getInstance("AES/GCM/NoPadding").getBlockSize());
    }

    @Test
    void shouldKeepAnApplicationWorkingWithoutItsJavaAndWithoutUnpackingJna() throws Exception {
        Process copy = new ProcessBuilder("/bin/sh", "-ec", COPY_JAVA, System.getProperty("java.home"))
                .directory(directory.toFile())
                .start();
        assertEquals(0, copy.waitFor());
        String classPath =
                System.getProperty("java.class.path") + File.pathSeparator + System.getProperty("jdk.module.path", "");
        Process application = new ProcessBuilder(
                        directory + "/jdk/bin/java",
                        "-XX:-UsePerfData",
                        "-Djna.nounpack=true",
                        "-cp",
                        classPath,
                        JavaInstallationTest.class.getName())
                .directory(directory.toFile())
                .redirectError(directory.resolve("errors").toFile())
                .start();
        try (BufferedReader said = application.inputReader()) {
            List<String> lines = said.lines().toList();
            assertEquals(
                    List.of("0", "1", "0", "Europe/Oslo", "16"), lines, Files.readString(directory.resolve("errors")));
        }
    }
}
