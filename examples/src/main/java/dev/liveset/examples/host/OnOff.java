package dev.liveset.examples.host;

import dev.liveset.IoReason;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.examples.control.HostRestartCommand;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether an operator wants this host in the pool. A file in the state directory keeps it out over a reboot. */
final class OnOff {
    private final Path file;
    private boolean off;
    private boolean turnedOn;

    OnOff(Path stateDirectory) {
        file = stateDirectory.resolve(HostRestartCommand.OFF);
        off = Files.exists(file);
    }

    synchronized boolean isOff() {
        return off;
    }

    /** Whether the host stays out after a reboot too. */
    boolean lasts() {
        return Files.exists(file);
    }

    /** @param lasting whether the host stays out after a restart of this process too */
    synchronized void off(boolean lasting) {
        if (lasting) {
            write(true);
        }
        off = true;
    }

    synchronized void on() {
        write(false);
        off = false;
        turnedOn = true;
        notifyAll();
    }

    /**
     * Whether an operator has switched this host on since this process began. The host may then join even if it has
     * reset itself again and again.
     */
    synchronized boolean wasTurnedOn() {
        return turnedOn;
    }

    synchronized void awaitOn() throws InterruptedException {
        while (off) {
            wait();
        }
    }

    private void write(boolean there) {
        try {
            if (there) {
                Files.writeString(file, "This host stays out of the pool until 'liveset host on'.\n");
                try (FileChannel written = FileChannel.open(file);
                        FileChannel directory =
                                FileChannel.open(file.toAbsolutePath().getParent())) {
                    written.force(true); // The operator may switch the machine off right after the answer.
                    directory.force(true);
                }
            } else {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    "The file " + file + " cannot be changed: " + IoReason.of(e) + ".",
                    e);
        }
    }
}
