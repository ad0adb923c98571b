package org.example.cloud.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.member.JournalEvent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;

/** Stands for your database: a file with a line for each event, in which a line with the cursor commits each batch. */
final class EventLog {
    private static final String COMMIT = "cursor ";

    private final Path path;
    private String cursor = "";
    private long committedBytes;

    EventLog(Path path) throws IOException {
        this.path = path;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            for (String line = file.readLine(); line != null; line = file.readLine()) {
                if (line.startsWith(COMMIT) && line.endsWith(";")) {
                    cursor = line.substring(COMMIT.length(), line.length() - 1);
                    committedBytes = file.getFilePointer();
                }
            }
        }
    }

    String cursor() {
        return cursor;
    }

    /** Overwrites what a crash or a failed attempt has left. If it throws, Liveset gives it the same batch again. */
    void append(List<JournalEvent> events, String next) throws IOException {
        StringBuilder batch = new StringBuilder("\n");
        events.forEach(event -> batch.append(event.id() + " " + event.toString().replaceAll("\\R", " ") + "\n"));
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rwd")) {
            file.setLength(committedBytes);
            file.seek(committedBytes);
            file.write(batch.toString().getBytes(UTF_8));
            file.write((COMMIT + next + ";").getBytes(UTF_8));
            committedBytes = file.getFilePointer();
        }
    }
}
