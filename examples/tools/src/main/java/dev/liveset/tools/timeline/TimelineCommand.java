package dev.liveset.tools.timeline;

import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.text.Utf8File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code liveset timeline}: draws the combined log of several hosts as an HTML page. */
@Command(
        name = "timeline",
        description = {
            "Draws the combined log of several hosts as an HTML page with a lane for each host.",
            "Each line of the log has a time in seconds, a host name, and a line of that host's output"
                    + " from 'liveset host --plain'. Lines from 'test' describe the injected faults. The tests on"
                    + " emulated machines write such a timeline.log."
        },
        mixinStandardHelpOptions = true)
public final class TimelineCommand implements Callable<Integer> {
    private static final int MOST_BYTES = 64 << 20;

    @Parameters(index = "0", paramLabel = "LOG", description = "The log.")
    private Path log;

    @Parameters(index = "1", paramLabel = "FILE", description = "The HTML file that is written.")
    private Path page;

    @Override
    public Integer call() throws IOException {
        List<String> lines = Utf8File.lines(log, MOST_BYTES);
        Incident incident = HostLogParser.read(log.getFileName().toString(), lines);
        PrivateFiles.write(
                page, IncidentPage.html("Timeline of " + incident.hosts().size() + " hosts", List.of(incident)));
        return 0;
    }
}
