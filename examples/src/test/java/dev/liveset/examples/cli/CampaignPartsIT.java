package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the manifests start on many machines, as processes of this one, with fewer schedules and hosts. */
@Tag("release")
class CampaignPartsIT {
    private static final int PARTS = 2;
    private static final int SCHEDULES = 3;

    @TempDir
    Path folder;

    @Test
    void shouldRunThePartsOfASlurmArray() throws Exception {
        String script = Files.readString(Path.of("campaign", "slurm.sh"));
        runAndJoin(
                script,
                part -> Map.of(
                        "SLURM_ARRAY_TASK_ID", part, "SLURM_ARRAY_TASK_COUNT", "" + PARTS, "SLURM_CPUS_PER_TASK", "1"));
    }

    @Test
    void shouldRunThePartsOfAKubernetesJob() throws Exception {
        String manifest = Files.readString(Path.of("campaign", "kubernetes.yaml"));
        String command = manifest.substring(manifest.indexOf(">-") + 2, manifest.indexOf("resources:"));
        runAndJoin(command.replaceAll("\\s+", " "), part -> Map.of("JOB_COMPLETION_INDEX", part, "PARTS", "" + PARTS));
    }

    private interface Surroundings {
        Map<String, String> of(String part);
    }

    private void runAndJoin(String command, Surroundings surroundings) throws IOException, InterruptedException {
        Path jar = Path.of("target", "liveset.jar").toAbsolutePath();
        Files.createSymbolicLink(folder.resolve("liveset.jar"), jar);
        String small = command.replace("10000000", "" + SCHEDULES).replace("2-8", "2");
        assertTrue(small.contains("--schedules " + SCHEDULES), small);
        List<Process> processes = new ArrayList<>();
        for (int part = 0; part < PARTS; part++) {
            processes.add(start(small, surroundings.of("" + part)));
        }
        for (Process process : processes) {
            end(process);
        }
        String all = "exec java -jar liveset.jar simulate --hosts 2 --schedules " + SCHEDULES
                + " --campaign all.txt --join part-*.txt";
        String output = end(start(all, Map.of()));
        assertTrue(output.contains(SCHEDULES + " of " + SCHEDULES + " schedules were done before"), output);
        assertTrue(output.contains("schedules=" + SCHEDULES + " violations=0"), output);
    }

    private Process start(String command, Map<String, String> surroundings) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(surroundings);
        builder.environment().put("JAVA_TOOL_OPTIONS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        builder.environment()
                .merge(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin").toString(),
                        (old, bin) -> bin + ":" + old);
        return builder.start();
    }

    private static String end(Process process) throws IOException, InterruptedException {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
