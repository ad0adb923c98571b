package dev.liveset.tools.lab;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.runtime.host.HostRuntime;
import java.util.ArrayList;
import java.util.List;

/** Answers the lab's request for the verdicts about a host. */
final class WhyMessage {
    private WhyMessage() {}

    /** The verdicts since a wall-clock time, the oldest first. Each field has the reporting host, code and words. */
    static Message of(Message question, HostRuntime host, PoolConfig pool) {
        HostId about = pool.host((int) question.number("host")).id();
        List<Object> fields = new ArrayList<>(List.of("id", question.text("id"), "status", "DONE"));
        List<ToldVerdict> newestFirst = host.why(about);
        for (int at = newestFirst.size() - 1; at >= 0; at--) {
            ToldVerdict told = newestFirst.get(at);
            if (told.wallClockMillis() >= question.number("since")) {
                fields.add("why" + fields.size() / 2);
                fields.add(pool.host(told.toldBy()).name() + " told "
                        + told.verdict().code() + ": " + told.verdict().words());
            }
        }
        return Message.of("answer", fields.toArray());
    }
}
