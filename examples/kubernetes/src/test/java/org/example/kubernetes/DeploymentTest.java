package org.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Member;
import io.fabric8.kubernetes.api.model.Toleration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentTest {
    @TempDir
    Path directory;

    private Settings sampleWith(String line) throws IOException {
        String sample = Files.readString(Path.of("deploy/agent.properties"));
        return Settings.read(Files.writeString(directory.resolve("agent.properties"), sample + line));
    }

    @Test
    void shouldReadTheSettingsHoweverTheyWereSavedOrNameTheEncoding() throws IOException {
        String sample = Files.readString(Path.of("deploy/agent.properties"));
        Path file = Files.writeString(directory.resolve("saved"), "\uFEFF" + sample.replace("\n", "\r\n"));
        assertEquals(sampleWith("").node(), Settings.read(file).node());

        for (String charset : List.of("UTF-16", "UTF-16LE", "windows-1252")) {
            Files.write(file, (sample + "node = Büro").getBytes(charset));
            String message = assertThrows(IllegalArgumentException.class, () -> Settings.read(file))
                    .getMessage();
            assertTrue(message.contains("not UTF-8"), message);
        }
    }

    @Test
    void shouldAcceptAddressesThatDoNotResolve() throws IOException {
        // No name server is asked for these.
        Settings settings = sampleWith("host.alpha = [::x]:21694\nhost.beta = [::y]:21694");
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("key"), "5a".repeat(32)), Set.of(PosixFilePermission.OWNER_READ));

        assertTrue(settings.hosts().get("alpha").isUnresolved());
        assertDoesNotThrow(() -> settings.configure(Member.builder()));
    }

    @Test
    void shouldReadTheSampleSettings() throws IOException {
        Settings settings = sampleWith("host.gamma = removed ");

        assertEquals(Set.of("alpha", "beta"), settings.hosts().keySet());
        assertEquals(Set.of("gamma"), settings.removed());
    }

    @ParameterizedTest
    @CsvSource({
        "nodes = alpha, is not a setting",
        "node = delta, Set host.delta",
        "founder = delta, one of the hosts",
        "statefile =, Set 'statefile'",
        "host.beta = 127.0.0.1, ADDRESS:PORT",
        "api-server = http://127.0.0.1, https://"
    })
    void shouldSayWhatIsWrongWithASetting(String line, String advice) {
        String message = assertThrows(IllegalArgumentException.class, () -> sampleWith(line))
                .getMessage();

        assertTrue(message.contains(advice), message);
    }

    @Test
    void shouldRefuseAKubeletThatDoesNotWaitForTheAgent() throws IOException {
        for (String missing :
                List.of("kubelet.service", "kubelet.service.d/liveset.conf", "shutdown.target.d/liveset.conf")) {
            String message = assertThrows(IllegalArgumentException.class, () -> SystemdKubelet.requireGate(directory))
                    .getMessage();
            assertTrue(message.contains(missing), message);
            Path file = directory.resolve("etc/systemd/system").resolve(missing);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        SystemdKubelet.requireGate(directory);
    }

    @Test
    void shouldStayArmedWhileTheKubeletMayStartOrAContainerOutlivesIt() throws IOException {
        Files.createFile(directory.resolve("cgroup.controllers"));
        SystemdKubelet kubelet = new SystemdKubelet(directory.resolve("permit"), directory);
        assertFalse(kubelet.mayRunPods());
        kubelet.allow(true);
        assertTrue(kubelet.mayRunPods());

        Path pods = Files.createDirectory(directory.resolve("kubepods.slice")).resolve("cgroup.events");
        Files.writeString(pods, "populated 1\nfrozen 0\n");
        kubelet.forbid();
        assertTrue(kubelet.mayRunPods());

        Files.writeString(pods, "populated 0\nfrozen 0\n");
        kubelet.allow(true);
        assertFalse(kubelet.mayRunPods());
    }

    @ParameterizedTest
    @CsvSource({
        ",, Exists,,, true",
        "NoExecute, node.kubernetes.io/out-of-service, Equal,, liveset, true",
        "NoExecute, node.kubernetes.io/out-of-service, Equal,, nodeshutdown, false",
        "NoExecute, node.kubernetes.io/unreachable, Exists,,, false",
        "NoExecute,, Exists, 30,, false",
        "NoSchedule,, Exists,,, false"
    })
    void shouldKnowWhichPodsStay(
            String effect, String key, String operator, Long seconds, String value, boolean stays) {
        assertEquals(stays, ApiServer.staysForGood(List.of(new Toleration(effect, key, operator, seconds, value))));
    }
}
