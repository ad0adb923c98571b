package dev.liveset.member.join;

import dev.liveset.codec.PoolKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/** The public part of an invitation. If it has no names, it is for hosts of any name. */
public record InvitationTerms(UUID id, Instant expires, int joins, List<String> names) {
    public String text() {
        List<String> fields = new ArrayList<>(List.of(id.toString(), expires.toString(), Integer.toString(joins)));
        fields.addAll(names);
        return String.join("\t", fields);
    }

    public static InvitationTerms parse(String text) {
        List<String> fields = List.of(text.split("\t", -1));
        return new InvitationTerms(
                UUID.fromString(fields.get(0)),
                Instant.parse(fields.get(1)),
                Integer.parseInt(fields.get(2)),
                fields.subList(3, fields.size()));
    }

    /** Depends on every key, so that nobody who has only the old key of a change can obtain the new one. */
    public byte[] secret(PoolKeys keys) {
        String chained = "liveset invitation\n" + text();
        for (byte[] key : keys.secrets().stream().sorted(Arrays::compare).toList()) {
            chained = key.length == 0 ? chained : Secrets.sign(key, chained);
        }
        return Secrets.bytes(chained);
    }
}
