package dev.liveset.runtime.support;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A host's small local files, each replaced as a whole. One agent owns them until it closes them. */
public interface StateFiles extends AutoCloseable {
    /** Returns the file's content, or null if it does not exist. */
    byte[] read(String name) throws IOException;

    /** Replaces the file durably. After an exception or a power failure, it has either the old or the new content. */
    void replace(String name, byte[] content) throws IOException;

    /** Deletes the file, if it exists. Only a member needs this. */
    default void remove(String name) throws IOException {
        throw new IOException("files cannot be deleted here");
    }

    /** Returns the file's location, for use in messages. */
    String path(String name);

    /** Returns whether there is memory for a resume record, which survives this process but not a reboot. */
    default boolean keepsNotes() {
        return false;
    }

    /** Replaces the resume record. Never waits for a disk. */
    default void note(ByteBuffer bytes) {}

    /** Returns the latest resume record, or null if there is none. */
    default byte[] noted() {
        return null;
    }

    /** Releases the files for another agent. */
    @Override
    void close();
}
