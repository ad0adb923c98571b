package dev.liveset.io.libvirt.checks;

import dev.liveset.io.libvirt.files.LibvirtPaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares the owner of a TPM's state with swtpm's user on this host. libvirt hands the state to that user at a start, but
 * not at a migration, and some distributions give the user the next free id.
 */
final class TpmOwner {
    private static final List<String> USUAL_USERS = List.of("tss", "swtpm");
    private static final Pattern SETTING = Pattern.compile("(?m)^\\s*swtpm_user\\s*=\\s*\"([^\"]+)\"");

    private TpmOwner() {}

    /** Returns why swtpm could not open this state here. Root's files were only copied, and have not been used yet. */
    static Optional<String> mismatch(LibvirtPaths paths, Path state) {
        try (Stream<Path> files = Files.walk(state, 2)) {
            List<String> users = users(paths);
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                int id = (Integer) Files.getAttribute(file, "unix:uid");
                boolean isOwn = users.contains(Files.getOwner(file).getName()) || users.contains("+" + id);
                if (id != 0 && !isOwn) {
                    return Optional.of("its TPM state belongs to the user id " + id + ", which is not swtpm's user ("
                            + String.join(" or ", users) + ") on this host; give that user the same id on all hosts");
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // Missing state is reported as that.
        }
        return Optional.empty();
    }

    private static List<String> users(LibvirtPaths paths) throws IOException {
        Path settings = paths.root().resolve("etc/libvirt/qemu.conf");
        Matcher user =
                SETTING.matcher(Files.exists(settings) ? Files.readString(settings, StandardCharsets.ISO_8859_1) : "");
        return user.find() ? List.of(user.group(1)) : USUAL_USERS;
    }
}
