package dev.liveset.io.nfs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** The files from which a machine's NFS client name is derived. */
record FakeMachine(Path root, Path shared) {
    static final String OPTIONS = "rw,vers=4.1,hard,proto=tcp,sec=sys,local_lock=none,addr=127.0.0.1";

    static FakeMachine named(String name, Path root, Path shared) throws IOException {
        FakeMachine machine = new FakeMachine(root, shared.toRealPath());
        machine.write("proc/stat", "cpu 1 2 3\nbtime 1000\n");
        machine.write("proc/sys/kernel/hostname", name + "\n");
        Files.setLastModifiedTime(machine.write("etc/hostname", name + "\n"), FileTime.from(Instant.EPOCH));
        machine.mount(OPTIONS);
        return machine;
    }

    void mount(String options) throws IOException {
        write("proc/self/mountinfo", "2 1 0:2 / " + shared + " rw - nfs4 nas:/pool " + options + "\n");
    }

    Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    NfsClient client() throws IOException {
        return NfsClient.of(root, NfsClient.mountOf(root, shared).orElseThrow());
    }
}
