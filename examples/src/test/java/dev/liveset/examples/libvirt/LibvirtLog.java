package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Judges the errors in the logs of the libvirt daemons whose machines are in one directory. */
public final class LibvirtLog {
    /** A machine of the lab has no KVM, D-Bus, control groups or hardware of its own. */
    private static final Pattern OF_THE_LAB = Pattern.compile(
            "^(dnsmasq|udev|virGDBus|virHostCPU|virCgroup|virNetDevSendEthtool|virFirewall|virPCI)|dmidecode");

    /** A call can meet a domain or a client that is just changing. Only a faulty poll does so again and again. */
    private static final Pattern OF_A_RACE = Pattern.compile(
            "must not be NULL|only on the source host|domain is not running|no longer running|^qemuMonitorIO|^virNetSocket(Read|Write)Wire");

    /** A daemon probes its hook when it starts and when libvirtd has restarted, but must not do so at every poll. */
    private static final Pattern OF_A_PROBE = Pattern.compile("liveset-hook-probe");

    private static final int MOST_RACES = 15;

    private final Path directory;
    private final Map<String, Integer> judgedLines = new HashMap<>();

    public LibvirtLog(Path directory) {
        this.directory = directory;
    }

    /** @param provoked matches the errors that the test has caused on purpose; empty for none */
    public void assertOnly(String provoked) {
        assertEquals(
                List.of(), unexpected(Pattern.compile(provoked).asPredicate().and(error -> !provoked.isEmpty())));
    }

    /** Returns the other errors since the last call. */
    List<String> unexpected(Predicate<String> isProvoked) {
        String[] hosts = directory.toFile().list((parent, name) -> Files.exists(logOf(name)));
        List<String> errors = Stream.of(hosts)
                .sorted()
                .flatMap(this::newLines)
                .filter(line -> line.contains(": error : "))
                .map(line -> line.split(": error : ", 2)[1])
                .filter(isProvoked.or(OF_THE_LAB.asPredicate()).negate())
                .toList();
        Predicate<String> isOccasional = OF_A_RACE.asPredicate().or(OF_A_PROBE.asPredicate());
        return errors.stream()
                .distinct()
                .filter(error -> !isOccasional.test(error) || Collections.frequency(errors, error) > MOST_RACES)
                .toList();
    }

    private Path logOf(String host) {
        return directory.resolve(host).resolve("libvirtd.log");
    }

    private Stream<String> newLines(String host) {
        try {
            List<String> lines = Files.readAllLines(logOf(host), StandardCharsets.ISO_8859_1);
            return lines.stream().skip(Objects.requireNonNullElse(judgedLines.put(host, lines.size()), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
