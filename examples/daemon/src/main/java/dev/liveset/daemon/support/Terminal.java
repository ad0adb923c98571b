package dev.liveset.daemon.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells whether a stream of this process is a terminal. {@code System.console()} does not answer that for one stream. */
public final class Terminal {
    public static final int OUTPUT = 1;
    public static final int ERRORS = 2;

    private Terminal() {}

    public static boolean shows(int stream) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + stream))
                    .toString()
                    .matches("/dev/(pts/|tty|console).*");
        } catch (IOException e) {
            return false;
        }
    }
}
