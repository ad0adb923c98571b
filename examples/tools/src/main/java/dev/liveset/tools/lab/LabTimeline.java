package dev.liveset.tools.lab;

import dev.liveset.HostSet;
import dev.liveset.tools.timeline.Incident;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;

/** Records the faults and the hosts' reports for the timeline page. Guarded by the lab's monitor. */
final class LabTimeline {
    private final long bornNanos = System.nanoTime();
    private final Incident incident;
    private final boolean[] off;
    private boolean over;

    LabTimeline(List<String> hosts) {
        incident = new Incident("Lab", hosts);
        incident.beginsAt(ZonedDateTime.now(ZoneId.systemDefault()));
        off = new boolean[hosts.size()];
    }

    private double now() {
        return (System.nanoTime() - bornNanos) / 1e9;
    }

    /** A plug or a cable was pulled. */
    void pulled(String what) {
        if (!over) {
            incident.fault(now(), what);
        }
    }

    /** A plug or a cable was reconnected. */
    void pluggedIn(String what) {
        if (!over) {
            incident.passes(now(), what);
        }
    }

    void boots(int host) {
        off[host] = false;
        if (!over) {
            incident.boots(now(), host);
        }
    }

    void dies(int host, String why) {
        off[host] = true;
        if (!over) {
            incident.dies(now(), host, why);
        }
    }

    /** Records a host's message, which may arrive after the host has died. */
    void take(int host, Message message) {
        if (over || off[host]) {
            return;
        }
        switch (message.verb()) {
            case "hello" -> incident.starts(now(), host);
            case "status" -> status(host, message);
            case "failed" -> incident.idle(now(), host, message.text("why"));
            case "fencing" -> incident.fences(now(), host, message.text("reason"));
            case "removed" -> incident.removes(now(), host, (int) message.number("host"), message.text("why"));
            case "vm" -> vm(host, message.text("name"), message.text("what"));
            case "warning" -> incident.note(now(), host, message.text("text"));
            case "restart-failed" -> incident.note(now(), host, "a VM was not restarted: " + message.text("why"));
            case "overcommitted" -> incident.note(now(), host, overcommitted(message));
            default -> {}
        }
    }

    private static String overcommitted(Message message) {
        return message.isTrue("raised")
                ? "the pool can tolerate " + message.text("plan") + " host failures, but its target is "
                        + message.text("target")
                : "the pool meets its target of " + message.text("target") + " host failures again";
    }

    private void status(int host, Message status) {
        long liveset = status.number("liveset");
        if (!HostSet.contains(liveset, host)) {
            return;
        }
        if (status.isTrue("sr2")) {
            incident.alone(now(), host);
        } else if (status.text("phase").startsWith("FH")) {
            incident.settles(now(), host);
        } else {
            incident.online(now(), host, "in a liveset of " + HostSet.size(liveset) + " hosts");
        }
        incident.master(now(), host, status.number("master") == host, "");
        incident.sees(now(), host, status.number("hears"), status.number("reads"));
    }

    private void vm(int host, String vm, String what) {
        if (what.equals("started")) {
            incident.vmRuns(now(), host, vm, "");
        } else if (what.equals("stopped") || what.startsWith("moved to ")) {
            incident.vmEnds(now(), host, vm, what);
        } else {
            incident.note(now(), host, vm + " " + what);
        }
    }

    /** Ends the timeline. Later events are only the lab's cleanup. */
    Incident end(String verdict) {
        if (!over) {
            over = true;
            incident.lasts(0, now());
        }
        incident.ends(verdict);
        return incident;
    }
}
