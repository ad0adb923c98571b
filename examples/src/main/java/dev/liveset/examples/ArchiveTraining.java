package dev.liveset.examples;

import dev.liveset.daemon.control.ControlSocket;
import dev.liveset.daemon.control.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the everyday commands once, so that the JVM can list the classes for the class archive. They talk to a socket of
 * this process and to libvirt's mock driver, and write only to a scratch directory. Their results do not matter.
 */
final class ArchiveTraining {
    private static final String SETTINGS = """
            pool       = Training
            generation = 00000000-0000-4000-8000-000000000001
            statefile  = statefile
            vms        = 1
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-000000000002 127.0.0.1:21694
            libvirt    = test:///default
            state-dir  = %1$s
            domains    = %1$s
            key-file   = %1$s/key
            """;

    private static final String VIEW = """
            pool\tname=Training\tobserver=00000000-0000-4000-8000-000000000002\tonline=true
            host\tid=00000000000040008000000000000002\tslot=0\tname=alpha\taddress=127.0.0.1 21694
            vm\tid=00000000-0000-4000-8000-000000000003\tname=test\thost=0
            end""";
    private static final List<String> COMMANDS = List.of(
            "status",
            "status --json",
            "why alpha",
            "vm list",
            "vm start --wait test alpha",
            "vm protect test",
            "vm start",
            "host list",
            "host maintenance",
            "host --help",
            "pool token",
            "pool on",
            "ha on",
            "doctor --here");

    private ArchiveTraining() {}

    /** @param arguments an empty directory */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        String config = Files.writeString(directory.resolve("conf"), SETTINGS.formatted(directory))
                .toString();
        Liveset.execute("--help");
        Liveset.execute("format", "--pool", config);
        try (ControlSocket unused =
                ControlSocket.open(directory, words -> Reply.done(words.equals(List.of("view")) ? VIEW : "alpha"))) {
            for (String command : COMMANDS) {
                List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
                words.addAll(List.of("--config", config));
                Liveset.execute(words.toArray(String[]::new));
            }
        }
        System.exit(0);
    }
}
