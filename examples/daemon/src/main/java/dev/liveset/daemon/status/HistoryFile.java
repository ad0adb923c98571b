package dev.liveset.daemon.status;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.runtime.files.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Stores the {@link PoolHistory} and the names of the VMs in the state directory (FORMATS.md, "The history file"). */
public final class HistoryFile {
    private static final String FILE = "history";
    private static final String NAME = "NAME";

    /** @param entries oldest first */
    public record Content(List<PoolHistory.Entry> entries, Map<VmId, String> names) {}

    private HistoryFile() {}

    /** Returns nothing if there is no file. Lines that are damaged, or from a later release, are skipped. */
    public static Content read(Path stateDirectory) throws IOException {
        Content content = new Content(new ArrayList<>(), new HashMap<>());
        try {
            new String(Files.readAllBytes(stateDirectory.resolve(FILE)), StandardCharsets.UTF_8)
                    .lines()
                    .forEach(line -> parse(line.split("\t", -1), content));
        } catch (NoSuchFileException e) {
            // Nothing has happened yet.
        }
        return content;
    }

    private static void parse(String[] fields, Content content) {
        try {
            if (fields.length >= 3 && fields[0].equals(NAME)) {
                content.names().put(VmId.parse(fields[1]), fields[2]);
            } else if (fields.length >= 5) {
                content.entries()
                        .add(new PoolHistory.Entry(
                                Long.parseLong(fields[1]),
                                PoolHistory.Kind.valueOf(fields[0]),
                                fields[2],
                                fields[3],
                                fields[4]));
            }
        } catch (IllegalArgumentException | LivesetException e) {
            // The history is only for display, so the other lines are still worth having.
        }
    }

    static void write(Path stateDirectory, Content content) throws IOException {
        StringBuilder text = new StringBuilder();
        content.names().forEach((vm, name) -> text.append(line(NAME, vm, name)));
        for (PoolHistory.Entry entry : content.entries()) {
            text.append(line(entry.kind(), entry.atMillis(), entry.subject(), entry.sentence(), entry.detail()));
        }
        AtomicFiles.publish(
                stateDirectory.resolve(FILE), text.toString().getBytes(StandardCharsets.UTF_8), "rw-------");
    }

    private static String line(Object... fields) {
        return Stream.of(fields)
                .map(field -> PlainText.of(field.toString()))
                .collect(Collectors.joining("\t", "", "\n"));
    }
}
