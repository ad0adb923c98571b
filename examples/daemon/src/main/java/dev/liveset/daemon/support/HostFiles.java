package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import dev.liveset.words.IoReason;
import java.io.IOException;
import java.nio.file.FileSystemException;

/** Explains the failure of one of this host's own files. */
public final class HostFiles {
    private HostFiles() {}

    public static LivesetException unusable(IOException failure) {
        String file =
                failure instanceof FileSystemException named ? "'" + named.getFile() + "'" : "A file of this host";
        return new LivesetException(
                LivesetException.Code.INVALID_LOCALHOST_STATE,
                file + " cannot be used: " + IoReason.of(failure) + ".",
                failure);
    }
}
