package dev.liveset.tools.lab;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.daemon.output.OutputQueue;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.host.PoolListener;
import java.util.StringJoiner;

/** What a host of the lab reports on its standard output. Each line is a {@link Message}. */
final class MessageOutput implements PoolListener {
    private static final long LAST_LINE_MILLIS = 50; // Enough for a busy machine, and short compared with any timeout.
    private static final long FAILED_MILLIS = 1_000;

    private final OutputQueue outbox;

    MessageOutput(OutputQueue outbox) {
        this.outbox = outbox;
    }

    void began(long pid) {
        outbox.send(Message.of("hello", "pid", pid).line());
    }

    void stopped(LivesetException.Code code, String why) {
        outbox.send(Message.of("failed", "why", why, "code", code).line(), FAILED_MILLIS);
    }

    void fencing(String reason) {
        outbox.send(Message.of("fencing", "reason", reason).line(), LAST_LINE_MILLIS);
    }

    void vm(String name, String what) {
        outbox.send(Message.of("vm", "name", name, "what", what).line());
    }

    void warning(String sentence) {
        outbox.send(Message.of("warning", "text", sentence).line());
    }

    @Override
    public void onEvent(PoolEvent event) {
        if (event instanceof PoolEvent.StatusChanged changed) {
            outbox.send(status(changed.status()).line());
        } else if (event instanceof PoolEvent.Overcommitted alert) {
            outbox.send(Message.of(
                            "overcommitted",
                            "raised",
                            alert.raised(),
                            "target",
                            alert.target(),
                            "plan",
                            alert.planExistsFor())
                    .line());
        } else if (event instanceof PoolEvent.PromiseDropped dropped) {
            outbox.send(Message.of("promise-dropped", "before", dropped.before(), "plan", dropped.planExistsFor())
                    .line());
        } else if (event instanceof PoolEvent.HostRemoved removed) {
            outbox.send(Message.of(
                            "removed",
                            "host",
                            removed.verdict().host(),
                            "why",
                            removed.verdict().words())
                    .line());
        } else if (event instanceof PoolEvent.HostJoined joined) {
            outbox.send(Message.of("member", "host", joined.host()).line());
        } else if (event instanceof PoolEvent.RestartFailed failed) {
            outbox.send(Message.of("restart-failed", "vm", failed.vm(), "why", failed.why())
                    .line());
        } else if (event instanceof PoolEvent.SectionRolledBack older) {
            outbox.send(Message.of(
                            "rolled-back",
                            "host",
                            older.host(),
                            "incarnation",
                            older.incarnation(),
                            "sequence",
                            older.sequence())
                    .line());
        } else if (event instanceof PoolEvent.GlobalSectionRolledBack older) {
            outbox.send(Message.of("rolled-back", "global", older.sequence(), "newest", older.newest())
                    .line());
        } else if (event instanceof PoolEvent.SectionOverwritten over) {
            outbox.send(Message.of(
                            "overwritten",
                            "host",
                            over.host(),
                            "seconds",
                            over.unreadable().toSeconds())
                    .line());
        } else if (event instanceof PoolEvent.Warning warning) {
            warning(warning.sentence());
        }
    }

    private static Message status(PoolStatus status) {
        StringJoiner vms = new StringJoiner(";");
        for (VmRecord vm : status.table().vms()) {
            int host = vm.assignment() == null ? -1 : vm.assignment().host();
            vms.add(vm.vm() + "," + vm.shouldRun() + "," + host + "," + vm.protection());
        }
        return Message.of(
                "status",
                "phase",
                status.phase(),
                "poolState",
                status.poolState(),
                "liveset",
                status.liveset(),
                "sf",
                status.statefileAccess(),
                "sr2",
                status.sr2(),
                "master",
                status.master(),
                "armed",
                status.armed(),
                "weight",
                status.weight(),
                "plan",
                status.planExistsFor(),
                "ha",
                status.table().haEnabled(),
                "target",
                status.table().hostFailuresToTolerate(),
                "claims",
                status.claims().size(),
                "hears",
                status.hbdomain(),
                "reads",
                status.sfdomain(),
                "vms",
                vms);
    }
}
