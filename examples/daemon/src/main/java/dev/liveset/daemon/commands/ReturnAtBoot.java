package dev.liveset.daemon.commands;

import dev.liveset.IoReason;
import dev.liveset.member.Member;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A note that asks the next daemon to end its host's maintenance, because the command that would is ended by the reboot.
 * The host could rejoin before the reboot instead, but the VMs that wait for it would then be started and stopped again.
 */
public record ReturnAtBoot(Path stateDirectory) {
    private Path file() {
        return stateDirectory.resolve("on");
    }

    public void write() throws IOException {
        try {
            PrivateFiles.touch(file());
        } catch (IOException e) {
            throw new IOException(file() + " cannot be written: " + IoReason.of(e) + ".", e);
        }
    }

    /** Called when a daemon begins. If it ends before the host is let in, the note stays for the next one. */
    public void follow(Member member, Consumer<String> warnings) {
        if (Files.exists(file())) {
            var unused = member.as("pool update").rejoin().thenRun(() -> discard(warnings));
        }
    }

    /** Also called when the host has joined, so that a note without a reboot cannot end a later maintenance. */
    public void discard(Consumer<String> warnings) {
        try {
            Files.deleteIfExists(file());
        } catch (IOException e) {
            warnings.accept("Delete " + file() + ", or a reboot ends this host's next maintenance: " + IoReason.of(e));
        }
    }
}
