package dev.liveset.fencing;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A decision about a host, such as fencing or removing it, together with the evidence for it. The {@link VerdictCode}
 * names the rule that applied and what would have led to a different decision.
 *
 * @param code the kind of decision
 * @param host the index of the host that the decision is about
 * @param evidence the observations behind the decision, most important first
 */
@NullMarked
public record Verdict(VerdictCode code, int host, List<Evidence> evidence) {
    public Verdict {
        evidence = List.copyOf(evidence);
    }

    /**
     * Returns a human-readable explanation of a few lines: the decision, the rule that applied, and what would have led
     * to a different decision.
     */
    public String explanation() {
        return words() + "\nrule: " + code.rule() + "\nwhat would have changed it: " + code.remedy();
    }

    /** Returns the decision and its evidence as one human-readable line. */
    public String words() {
        StringBuilder line = new StringBuilder(code.words());
        String separator = ": ";
        for (Evidence item : evidence) {
            line.append(separator).append(item.subject()).append(' ').append(item.fact());
            separator = "; ";
        }
        return line.toString();
    }
}
