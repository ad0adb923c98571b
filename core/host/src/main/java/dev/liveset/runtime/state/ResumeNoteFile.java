package dev.liveset.runtime.state;

import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The file that holds the resume record, normally on a memory file system. It is never synced, because it must outlive
 * the process but not the machine. The kernel writes so few bytes atomically, so a killed process leaves either the old
 * record or the new one.
 */
final class ResumeNoteFile {
    private final Path path;
    private final FileChannel file;
    private boolean failed;

    private ResumeNoteFile(Path path, FileChannel file) {
        this.path = path;
        this.file = file;
    }

    static ResumeNoteFile open(Path path) throws IOException {
        PrivateFiles.createDirectories(path.getParent());
        return new ResumeNoteFile(
                path,
                PrivateFiles.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS));
    }

    /** Returns the record that an earlier process wrote, or null if there is none. */
    byte[] read() {
        if (!Files.exists(path)) {
            return null; // It was deleted under this agent, so no successor would find it.
        }
        try {
            ByteBuffer bytes = ByteBuffer.allocate(ResumeNotes.SIZE_BYTES);
            return file.size() == bytes.capacity() && file.read(bytes, 0) == bytes.capacity() ? bytes.array() : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** After a failed write, the file is deleted and never written again, so a stale record cannot pass as current. */
    void write(ByteBuffer bytes) {
        if (failed) {
            return;
        }
        try {
            int length = bytes.remaining();
            failed = file.write(bytes, 0) != length;
        } catch (IOException e) {
            failed = true;
        }
        if (failed) {
            forget();
        }
    }

    private void forget() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            // The stale record soon becomes unusable, when its watchdog deadline passes.
        }
    }

    void close() {
        try {
            file.close();
        } catch (IOException e) {
            // There is nothing left to write.
        }
    }
}
