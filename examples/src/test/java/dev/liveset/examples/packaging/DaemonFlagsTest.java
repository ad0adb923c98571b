package dev.liveset.examples.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.daemon.admin.InstalledFiles;
import dev.liveset.daemon.support.OwnProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The JVM flags of the systemd unit. */
class DaemonFlagsTest {
    private static final Pattern FLAG = Pattern.compile("-X(?!X:SharedArchiveFile|log)[^ \"]+");

    /** Makes a method of its own and the JDK's SHA-256 hot. */
    static final class Hashing {
        private Hashing() {}

        public static void main(String[] arguments) throws NoSuchAlgorithmException {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (int call = 0; call < 30_000; call++) {
                hash(digest);
            }
        }

        private static void hash(MessageDigest digest) {
            digest.update(digest.digest());
        }
    }

    private static List<String> flagsIn(String text) {
        return FLAG.matcher(text).results().map(MatchResult::group).toList();
    }

    private static List<String> shipped() throws IOException {
        return flagsIn(InstalledFiles.unit("jar", "liveset"));
    }

    @Test
    void theBenchmarkUsesTheShippedFlags() throws IOException {
        String source = Files.readString(Path.of("../benchmarks/src/main/java/dev/liveset/codec/CycleBenchmark.java"));
        assertEquals(shipped(), flagsIn(source.substring(source.lastIndexOf("@Fork"))));
    }

    @Test
    @Tag("slow")
    void theDigestIsOptimizedAndOtherCodeIsLeftToTheQuickCompiler() throws Exception {
        List<String> command = new ArrayList<>(List.of(OwnProcess.java(), "-Xbatch", "-XX:+PrintCompilation"));
        command.addAll(shipped());
        command.addAll(List.of("-cp", "target/test-classes", Hashing.class.getName()));
        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        String log = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, java.waitFor(), log);
        assertEquals(4, lastTier(log, "DigestBase::engineUpdate"), log);
        assertEquals(1, lastTier(log, "Hashing::hash"), log);
    }

    /** Tier 1 is the quick compiler without profiling, and tier 4 the optimizing one. */
    private static int lastTier(String log, String method) {
        List<MatchResult> compilations = Pattern.compile("(?m) (\\d) +\\S+" + method + " \\(\\d+ bytes\\)$")
                .matcher(log)
                .results()
                .toList();
        assertFalse(compilations.isEmpty(), log);
        return Integer.parseInt(compilations.get(compilations.size() - 1).group(1));
    }
}
