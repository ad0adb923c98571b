package org.example.cloud.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.member.HostView;
import dev.liveset.member.Patcher;
import dev.liveset.member.Pool;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdateResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Updates all hosts when the file {@code update} appears. The site's program {@code machine} reaches them. */
record Updates(Path directory) implements Patcher {
    /** The order stays until the update has ended, so a server that was killed resumes it. */
    void runIfOrdered(Pool pool) throws IOException {
        Path order = directory.resolve("update");
        if (Files.exists(order)) {
            UpdateResult result = RollingUpdate.of(pool, this)
                    .named(Files.readString(order))
                    .allowRestarts() // This stack has no live migration.
                    .onProgress(System.out::println)
                    .run();
            Files.writeString(directory.resolve("updated"), result.sentence() + "\n");
            if (result.outcome() != UpdateResult.Outcome.REFUSED) {
                Files.delete(order);
            }
        }
    }

    @Override
    public void patch(HostView host) throws IOException, InterruptedException {
        System.out.print(machine("patch", host));
    }

    @Override
    public void reboot(HostView host) throws IOException, InterruptedException {
        System.out.print(machine("reboot", host));
    }

    @Override
    public String bootId(HostView host) throws IOException, InterruptedException {
        return machine("boot-id", host);
    }

    private String machine(String verb, HostView host) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(directory.resolve("machine").toString(), verb, host.name())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("'machine " + verb + " " + host.name() + "' has failed. " + output.strip());
        }
        return output;
    }
}
