package dev.liveset.daemon.setup;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.codec.PoolKeys;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.member.Invitation;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that say whom a join token admits. */
final class TokenOptions {
    @Option(
            names = "--joins",
            paramLabel = "N",
            description = "How many machines the token admits; by default one, or two from 'pool create'.")
    private Integer joins;

    @Option(
            names = "--for",
            paramLabel = "HOST",
            split = ",",
            description = "Admit only hosts with these names, once each. They may replace offline hosts.")
    private List<String> names = List.of();

    @Option(names = "--valid", paramLabel = "TIME", description = "How long the token is valid; 24h by default.")
    private String valid = "24h";

    /** Returns the instructions for joining. A here-string keeps the token out of the process list. */
    String instructions(Settings shared, PoolKeys keys, int usualJoins) throws IOException {
        if (joins != null && !names.isEmpty()) {
            throw invalid("Give either --joins or --for.");
        }
        int count = joins == null ? usualJoins : joins;
        Instant expires = Instant.now().plus(Amounts.time(valid));
        Invitation invitation =
                names.isEmpty() ? Invitation.forAny(count, keys, expires) : Invitation.forHosts(names, keys, expires);
        return "To add a host, run this on it in bash. Keep the token secret: it admits "
                + (names.isEmpty() ? count + (count == 1 ? " machine" : " machines") : String.join(", ", names))
                + " within " + valid + ".\nFor another one: liveset pool token\n\n  liveset pool join - <<< "
                + new JoinToken(shared, invitation).text();
    }
}
