package dev.liveset.member;

import dev.liveset.runtime.StateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The files of a state directory. It takes no lock, because the agent holds that. */
final class LocalFiles implements StateFiles {
    private final Path directory;

    LocalFiles(Path directory) {
        this.directory = directory;
    }

    @Override
    public byte[] read(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Files.readAllBytes(file) : null;
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
        Files.createDirectories(directory);
        Path fresh = Files.write(directory.resolve(name + ".new"), content);
        sync(fresh);
        Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        sync(directory);
    }

    @Override
    public void remove(String name) throws IOException {
        if (Files.deleteIfExists(directory.resolve(name))) {
            sync(directory);
        }
    }

    static void sync(Path fileOrDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
            channel.force(true);
        }
    }

    @Override
    public String path(String name) {
        return directory.resolve(name).toString();
    }

    @Override
    public void close() {}
}
