package dev.liveset.runtime.verdicts;

import dev.liveset.PoolConfig;
import dev.liveset.agent.PoolEvent;
import dev.liveset.agent.PoolStatus;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.runtime.support.BoundedLog;

/** Logs the pool's events. A status is logged only if its line differs from the previous one. */
public final class EventLog {
    private final PoolConfig pool;
    private final BoundedLog log;
    private String lastPicture = "";

    public EventLog(PoolConfig pool, BoundedLog log) {
        this.pool = pool;
        this.log = log;
    }

    public void tell(PoolEvent event) {
        if (event instanceof PoolEvent.StatusChanged changed) {
            if (log.isRead()) {
                tell(changed.status());
            }
        } else if (event instanceof PoolEvent.HostRemoved removed) {
            Verdict verdict = removed.verdict();
            if (verdict.code() == VerdictCode.LEFT) {
                log.info("Host " + name(verdict.host()) + " left the pool cleanly.");
            } else {
                log.warn("Host " + name(verdict.host()) + " left the liveset: " + verdict.words());
            }
        } else if (event instanceof PoolEvent.HostJoined joined) {
            log.info("Host " + name(joined.host()) + " joined the liveset.");
        } else if (event instanceof PoolEvent.Overcommitted alert) {
            log.warn(
                    alert.raised()
                            ? "The pool is overcommitted: it is to tolerate " + alert.target()
                                    + " host failures and can promise " + alert.planExistsFor() + "."
                            : "The pool is no longer overcommitted.");
        } else if (event instanceof PoolEvent.PromiseDropped dropped) {
            log.info("The pool can tolerate " + dropped.planExistsFor() + " host failures now, before it were "
                    + dropped.before() + ".");
        } else if (event instanceof PoolEvent.RestartFailed failed) {
            log.warn("VM " + failed.vm() + " could not be started: " + failed.why());
        } else if (event instanceof PoolEvent.SectionRolledBack older) {
            log.warn("The statefile shows an older section of host " + name(older.host()) + " (start "
                    + older.incarnation() + ", write " + older.sequence() + ") than it showed before, which is not"
                    + " believed; see that nobody restores or copies the disk while HA runs, and that no cache lies"
                    + " before it.");
        } else if (event instanceof PoolEvent.GlobalSectionRolledBack older) {
            log.warn("The statefile shows an older global section (write " + older.sequence() + ") than it showed"
                    + " before (write " + older.newest() + "); unless two hosts wrote it at the same moment, see that"
                    + " nobody restores or copies the disk while HA runs, and that no cache lies before it.");
        } else if (event instanceof PoolEvent.SectionOverwritten over) {
            log.warn("The section of host " + name(over.host()) + " on the statefile could not be read for "
                    + over.unreadable().toSeconds()
                    + " s and was overwritten, so that the host's silence can be proven;"
                    + " look after the disk.");
        } else if (event instanceof PoolEvent.Warning warning) {
            log.warn(warning.sentence());
        }
    }

    private void tell(PoolStatus status) {
        String picture = "Phase " + status.phase() + ", pool " + status.poolState() + ", liveset "
                + names(status.liveset()) + ", heartbeats of " + names(status.hbdomain()) + ", statefile of "
                + names(status.sfdomain()) + (status.sr2() ? ", survival rule 2" : "") + ", master "
                + (status.master() < 0 ? "none" : name(status.master()))
                + (status.armed() ? ", armed." : ", not armed.");
        if (!picture.equals(lastPicture)) {
            lastPicture = picture;
            log.info(picture);
        }
    }

    private String names(long hosts) {
        return "{" + String.join(" ", pool.names(hosts)) + "}";
    }

    private String name(int host) {
        return pool.host(host).name();
    }
}
