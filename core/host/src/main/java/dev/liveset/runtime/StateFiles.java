package dev.liveset.runtime;

import dev.liveset.Internal;
import dev.liveset.runtime.state.HostFiles;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The small files in which a host keeps its own state. Each is replaced as a whole. One agent has exclusive use of them
 * until it calls {@link #close}.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("exports") // Every method of the unexported supertype is declared again here.
public interface StateFiles extends AutoCloseable, HostFiles {
    /** Returns the file's contents, or null if it does not exist. */
    @Override
    byte[] read(String name) throws IOException;

    /**
     * Replaces the file durably. After an exception or a power failure, the file has either the old or the new
     * contents.
     */
    @Override
    void replace(String name, byte[] content) throws IOException;

    /** Deletes the file, if it exists. Only a member needs this. */
    default void remove(String name) throws IOException {
        throw new IOException("files cannot be deleted here");
    }

    /** Returns the file's location, for use in messages. */
    @Override
    String path(String name);

    /** Returns whether there is memory for a resume record, which survives this process but not a reboot. */
    @Override
    default boolean keepsNotes() {
        return false;
    }

    /** Replaces the resume record. Never waits for a disk. */
    @Override
    default void note(ByteBuffer bytes) {}

    /** Returns the latest resume record, or null if there is none. */
    @Override
    default byte[] noted() {
        return null;
    }

    /** Releases the files for another agent. */
    @Override
    void close();
}
