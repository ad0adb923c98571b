package dev.liveset.tools.lab;

import java.util.List;

/** Asks the lab's hosts for their verdicts about a host, and prints them. */
final class LabVerdicts {
    private static final double LIMIT_SECONDS = 10;

    private final Lab lab;
    private final LabReport report;

    LabVerdicts(Lab lab, LabReport report) {
        this.lab = lab;
        this.report = report;
    }

    /**
     * Waits until a survivor has a verdict about the victim with one of these codes, then prints its verdicts since the
     * given time.
     */
    void survivors(Machine victim, long sinceMillis, String... codes) throws LabFailure {
        Machine survivor = lab.machines().stream()
                .filter(machine -> machine != victim && machine.online())
                .findFirst()
                .orElse(victim);
        await(survivor, victim, sinceMillis, codes);
    }

    /** The same for the victim itself, after its reboot. */
    void itself(Machine victim, long sinceMillis, String... codes) throws LabFailure {
        await(victim, victim, sinceMillis, codes);
    }

    private void await(Machine asked, Machine about, long sinceMillis, String... codes) throws LabFailure {
        String whose = asked == about ? "itself" : about.name;
        lab.await(
                asked.name + " has a verdict about " + whose,
                LIMIT_SECONDS,
                System.nanoTime(),
                () -> tells(lines(asked, about, sinceMillis), codes));
        lines(asked, about, sinceMillis).forEach(report::did);
    }

    private static boolean tells(List<String> lines, String... codes) {
        for (String code : codes) {
            if (lines.stream().anyMatch(line -> line.contains(" " + code + ": "))) {
                return true;
            }
        }
        return false;
    }

    private List<String> lines(Machine asked, Machine about, long sinceMillis) {
        Message answer = lab.ask(asked, "why", "host", about.index, "since", sinceMillis);
        return answer == null
                ? List.of()
                : answer.fields().entrySet().stream()
                        .filter(field -> field.getKey().startsWith("why"))
                        .map(field -> "why, by " + asked.name + ": " + field.getValue())
                        .toList();
    }
}
