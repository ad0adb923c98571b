package dev.liveset.daemon.setup;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.member.Invitation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Everything that a new host needs to know about the pool, as one word that is easy to paste.
 *
 * @param shared the settings that are the same on all hosts
 */
record JoinToken(Settings shared, Invitation invitation) {
    private static final String PREFIX = "lvt1-";
    private static final int MOST_BYTES = 1 << 16;
    private static final Set<String> OF_ONE_HOST = Set.of(
            "id",
            "name",
            "memory",
            "key-file",
            "state-dir",
            "run-dir",
            "log-file",
            "watchdog-proof",
            "accept",
            "pretimeout");

    /** Returns those settings of a host's configuration file that are the same on all hosts. */
    static Settings shared(Settings own, Path file) {
        Settings settings = new Settings();
        own.entries().forEach(settings::set);
        String joins = settings.get("join-dir").isPresent() ? "join-dir" : "domains";
        settings.set(joins, settings.joinDirectory().toAbsolutePath().toString());
        settings.set(
                "statefile",
                StatefileDisk.words(
                        StatefileDisk.named(file, settings.get("statefile").orElse(""))));
        settings.entries().keySet().removeAll(OF_ONE_HOST);
        return settings;
    }

    String text() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(bytes)) {
            StringBuilder text = new StringBuilder(invitation.text());
            shared.entries()
                    .forEach((key, value) ->
                            text.append('\0').append(key).append('\0').append(value));
            out.write(text.toString().getBytes(StandardCharsets.UTF_8));
        }
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /** Ignores white space, which a terminal adds when it wraps the token. */
    static JoinToken parse(String token) {
        String word = token.replaceAll("\\s", "");
        if (word.startsWith(PREFIX)) {
            try (InputStream in = new InflaterInputStream(
                    new ByteArrayInputStream(Base64.getUrlDecoder().decode(word.substring(PREFIX.length()))))) {
                List<String> fields =
                        List.of(new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8).split("\0", -1));
                Settings shared = new Settings();
                for (int at = 1; at + 1 < fields.size(); at += 2) {
                    shared.set(fields.get(at), fields.get(at + 1));
                }
                return new JoinToken(shared, Invitation.parse(fields.get(0)));
            } catch (IOException | IllegalArgumentException | LivesetException e) {
                // Reported below.
            }
        }
        throw invalid(
                "The token is incomplete or damaged. For a new one, run this on a host of the pool: liveset pool token");
    }
}
