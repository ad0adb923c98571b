package dev.liveset.io.nfs;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays {@link DeadHostStories} against an NFS-Ganesha that has namespaces of its own, and a lease of 90 s. */
@Tag("slow")
class DeadHostLocksTest {
    private static final String SCRIPT = """
            set -e
            ip link set lo up
            mount -t tmpfs none /run
            mkdir /run/ganesha pool recovery
            cat >conf <<END
            NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }
            NFSv4 { Graceless = true; Lease_Lifetime = 90; RecoveryRoot = "$PWD/recovery"; }
            EXPORT { Export_Id = 1; Path = "$PWD/pool"; Pseudo = /pool; Access_Type = RW; Squash = No_Root_Squash;
                     SecType = sys; FSAL { Name = VFS; } }
            END
            ganesha.nfsd -F -f conf -L "$PWD/log" -p /run/ganesha/pid &
            until grep -qsE 'SERVER INITIALIZED|FATAL' log; do sleep .1; done
            "$@" "$PWD"
            """;

    @Test
    void shouldReleaseADeadHostsLocksAndNeverThoseOfARunningMachine(@TempDir Path directory) throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/ganesha.nfsd"))
                        && new ProcessBuilder("unshare", "--net", "true")
                                        .start()
                                        .waitFor()
                                == 0,
                "needs root and NFS-Ganesha");
        Path said = directory.resolve("said");
        Process stories = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "--mount",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        SCRIPT,
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DeadHostStories.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        try {
            assertTrue(stories.waitFor(2, TimeUnit.MINUTES), Files.readString(said));
        } finally {
            stories.destroyForcibly();
        }
        assertTrue(Files.readString(said).contains("All stories have passed."), Files.readString(said));
    }
}
