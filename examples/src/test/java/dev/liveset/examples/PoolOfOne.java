package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.daemon.admin.statefile.StatefileFormatter;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.Reply;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A pool file for a single host on this machine, and the command line of that host. */
public final class PoolOfOne {
    static final String ID = "00000000-0000-4000-8000-000000000001";
    public static final String ADDRESS = "127.0.0.31";

    public final Path file;
    public final Path statefile;
    public final int port;
    private final Path directory;

    public PoolOfOne(Path directory) throws IOException {
        this.directory = directory;
        file = directory.resolve("pool.properties");
        statefile = directory.resolve("statefile.img");
        try (DatagramSocket probe = new DatagramSocket(0, InetAddress.getByName(ADDRESS))) {
            port = probe.getLocalPort();
        }
        write("watchdog", "4 s / 4 s");
    }

    /** Writes the pool file with another value for one of its entries. */
    public void write(String key, String value) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String line : PoolFile.EXAMPLE.lines().toList()) {
            String name = line.substring(0, line.indexOf('=')).strip();
            if (!name.startsWith("host.")) {
                text.append(name.equals(key) ? key + " = " + value : line).append('\n');
            }
        }
        text.append("host.lab1 = " + ID + " " + ADDRESS + ":" + port + "\n");
        Files.writeString(file, text);
    }

    public void format() throws IOException {
        StatefileFormatter.format(PoolFile.read(file));
    }

    /** Sends a command to the running host, as the command line would. */
    public Reply ask(String command) {
        return ControlClient.ask(directory.resolve("state"), List.of(command.split(" ", -1)));
    }

    /** Like {@link #ask}, and fails unless the command is done. */
    public void order(String command) {
        Reply reply = ask(command);
        assertEquals(0, reply.code(), () -> command + ": " + reply.text());
    }

    public String[] host(String... more) {
        String[] all = new String[7 + more.length];
        all[0] = "host";
        all[1] = "--pool";
        all[2] = file.toString();
        all[3] = "--id";
        all[4] = ID;
        all[5] = "--state-dir";
        all[6] = directory.resolve("state").toString();
        System.arraycopy(more, 0, all, 7, more.length);
        return all;
    }
}
