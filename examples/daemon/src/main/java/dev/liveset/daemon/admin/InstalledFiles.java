package dev.liveset.daemon.admin;

import dev.liveset.daemon.config.StatePaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The files that both {@code liveset install} and the Debian package put on a machine. */
public final class InstalledFiles {
    /** Where the Debian package puts the jar, relative to the root directory. */
    public static final String PACKAGED_JAR = "usr/share/liveset/liveset.jar";

    private InstalledFiles() {}

    /** Returns the script behind the command {@code liveset}. */
    public static String launcher(String jar) {
        return """
                #!/bin/sh
                # In an ASCII locale, Java would garble the names in its arguments.
                [ "$(locale charmap 2>/dev/null)" != ANSI_X3.4-1968 ] || export LC_ALL=C.UTF-8
                case $1 in
                    # With the default inlining, compiling the simulator takes longer than a thousand schedules do.
                    simulate) exec java -XX:+UseSerialGC -XX:MaxInlineLevel=5 -XX:FreqInlineSize=90 \\
                        -XX:InlineSmallCode=700 -jar %1$s "$@" ;;
                    whatif | timings | replay | lab) exec java -jar %1$s "$@" ;;
                esac
                # The other commands are short. Java ignores an outdated archive, and must not say so on standard output.
                archive=/%2$s
                [ -r "$archive" ] || archive=
                exec java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable \\
                    ${archive:+"-XX:SharedArchiveFile=$archive"} -jar %1$s "$@"
                """.formatted(jar, StatePaths.CLASS_ARCHIVE);
    }

    /** Returns the script {@code fence_liveset}, for a launcher with this path. */
    public static String fenceAgent(String launcher) {
        return "#!/bin/sh\nexec " + launcher + " fence-agent \"$@\"\n";
    }

    /** Returns the systemd unit for a jar and a launcher with these paths. */
    public static String unit(String jar, String launcher) throws IOException {
        return unit("liveset.service")
                .replace("/usr/local/lib/liveset/liveset.jar", jar)
                .replace("/usr/local/bin/liveset", launcher);
    }

    /** Returns a systemd unit with the paths of {@code liveset install}. */
    static String unit(String name) throws IOException {
        try (InputStream unit = InstalledFiles.class.getResourceAsStream(name)) {
            return new String(unit.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
