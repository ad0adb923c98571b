package dev.liveset.daemon.page;

import dev.liveset.LivesetException;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.text.Utf8File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Set;

/**
 * The secret that authorizes changes through the page. It is a random string, stored only in a file that other users
 * cannot read. It stays the same until the file is deleted.
 */
final class PageToken {
    private static final int RANDOM_BYTES = 24;
    private static final int SHORTEST = 20;
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private final Path file;
    private final byte[] token;

    private PageToken(Path file, byte[] token) {
        this.file = file;
        this.token = token;
    }

    /**
     * Reads the file, or makes it. Throws {@link LivesetException} when others can read it or when it holds no token.
     */
    static PageToken in(Path file) throws IOException {
        if (!Files.exists(file)) {
            PrivateFiles.createDirectories(file.toAbsolutePath().getParent());
            byte[] random = new byte[RANDOM_BYTES];
            new SecureRandom().nextBytes(random);
            PrivateFiles.write(file, Base64.getUrlEncoder().withoutPadding().encodeToString(random) + "\n");
        }
        if (!OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file))) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "Other users can read the page's token in " + file + ". Delete the file to get a new token.");
        }
        String text = Utf8File.text(file).strip();
        if (text.length() < SHORTEST) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The file " + file + " does not contain a valid token. Delete the file to get a new token.");
        }
        return new PageToken(file, text.getBytes(StandardCharsets.UTF_8));
    }

    Path file() {
        return file;
    }

    /** Compares in constant time. */
    boolean is(String text) {
        return MessageDigest.isEqual(token, text.getBytes(StandardCharsets.UTF_8));
    }
}
