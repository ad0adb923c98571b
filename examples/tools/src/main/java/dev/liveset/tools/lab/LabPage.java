package dev.liveset.tools.lab;

import dev.liveset.daemon.page.HostPage;
import dev.liveset.daemon.page.PageSource;
import dev.liveset.recovery.CommandResult;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Supplies the lab's web page. The page shows the master's view, or any host's while there is no master. The metrics
 * cover all hosts.
 */
final class LabPage implements PageSource {
    private static final String END = "# EOF\n";

    private final Lab lab;

    LabPage(Lab lab) {
        this.lab = lab;
    }

    /** Asks the master, or else any host that runs. Returns null if none answers. */
    private Message ask(Object... question) {
        Machine master = lab.master();
        Machine asked = master != null
                ? master
                : any(Machine::online).or(() -> any(Machine::alive)).orElse(null);
        return asked == null ? null : lab.ask(asked, PageMessages.VERB, question);
    }

    private Optional<Machine> any(Predicate<Machine> fits) {
        return lab.machines().stream().filter(fits).findFirst();
    }

    @Override
    public String picture(String knownVms) {
        Message answer = ask("what", "picture", "vms", knownVms);
        return answer == null
                ? HostPage.nobody(lab.files().pool().pool(), "No host of the lab answers.")
                : answer.text("sentence");
    }

    @Override
    public String metrics() {
        return merge(lab.machines().stream()
                .filter(Machine::alive)
                .map(machine -> lab.ask(machine, PageMessages.VERB, "what", "metrics"))
                .filter(Objects::nonNull)
                .map(PageMessages::text)
                .toList());
    }

    /** Merges the metrics of several hosts. The format requires the samples of a family to be adjacent. */
    static String merge(List<String> texts) {
        Map<String, StringBuilder> heads = new LinkedHashMap<>();
        Map<String, StringBuilder> samples = new HashMap<>();
        for (String each : texts) {
            String family = "";
            boolean fresh = false;
            for (String line : each.replace(END, "").lines().toList()) {
                if (line.startsWith("# TYPE ")) {
                    family = line;
                    fresh = !heads.containsKey(family);
                    heads.computeIfAbsent(family, any -> new StringBuilder());
                    samples.computeIfAbsent(family, any -> new StringBuilder());
                }
                if (!line.startsWith("# ")) {
                    samples.get(family).append(line).append('\n');
                } else if (fresh) {
                    heads.get(family).append(line).append('\n');
                }
            }
        }
        StringBuilder merged = new StringBuilder();
        heads.forEach((family, head) -> merged.append(head).append(samples.get(family)));
        return merged + END;
    }

    @Override
    public CompletableFuture<CommandResult> order(Map<String, String> fields) {
        Message answer = ask(PageMessages.order(fields));
        return CompletableFuture.completedFuture(
                answer == null
                        ? new CommandResult(CommandResult.Status.UNKNOWN, "No host of the lab answered in time.")
                        : new CommandResult(
                                CommandResult.Status.valueOf(answer.text("status")), answer.text("sentence")));
    }
}
