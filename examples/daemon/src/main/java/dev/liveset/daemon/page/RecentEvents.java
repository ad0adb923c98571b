package dev.liveset.daemon.page;

import dev.liveset.PoolConfig;
import dev.liveset.agent.PoolEvent;
import dev.liveset.daemon.status.HostFailure;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Keeps the pool's latest events as sentences for the page. Thread-safe. */
final class RecentEvents {
    private static final int KEPT = 50;

    /** An event and its wall-clock time. */
    record Item(long wallClockMillis, String sentence) {}

    private final PoolConfig pool;
    private final Deque<Item> items = new ArrayDeque<>();
    private PoolTable table = PoolTable.EMPTY;

    RecentEvents(PoolConfig pool) {
        this.pool = pool;
    }

    synchronized void take(PoolEvent event) {
        if (event instanceof PoolEvent.StatusChanged changed) {
            table = changed.status().table();
            return;
        }
        String sentence = sentence(event);
        if (sentence != null) {
            items.addFirst(new Item(System.currentTimeMillis(), sentence));
            if (items.size() > KEPT) {
                items.removeLast();
            }
        }
    }

    /** The newest first. */
    synchronized List<Item> latest() {
        return new ArrayList<>(items);
    }

    /** Returns null for an event that the page does not show. */
    private String sentence(PoolEvent event) {
        if (event instanceof PoolEvent.Overcommitted alert) {
            return alert.raised()
                    ? "The pool can tolerate " + TextTable.count(alert.planExistsFor(), "host failure")
                            + ", but its target is " + alert.target() + "."
                    : "The pool can tolerate " + TextTable.count(alert.target(), "host failure") + " again.";
        } else if (event instanceof PoolEvent.RestartFailed failed) {
            VmRecord vm = table.find(failed.vm());
            return "VM " + (vm == null ? failed.vm().toString() : vm.name()) + " was not restarted: " + failed.why()
                    + ".";
        } else if (event instanceof PoolEvent.SelfFenced fenced) {
            return "This host is being fenced: "
                    + HostFailure.cause(fenced.verdict().code()) + ".";
        } else if (event instanceof PoolEvent.WouldHaveFenced fenced) {
            return "This host would have been fenced: "
                    + HostFailure.cause(fenced.verdict().code()) + ".";
        } else if (event instanceof PoolEvent.SectionRolledBack older) {
            return "The statefile returned outdated data for " + name(older.host())
                    + ". Check the storage for a restored snapshot or a stale cache.";
        } else if (event instanceof PoolEvent.GlobalSectionRolledBack) {
            return "The statefile returned outdated data. Check the storage for a restored snapshot or a stale cache.";
        } else if (event instanceof PoolEvent.SectionOverwritten over) {
            return "The section of " + name(over.host()) + " on the statefile could not be read for "
                    + over.unreadable().toSeconds() + " s and was overwritten. Check that disk.";
        } else if (event instanceof PoolEvent.Warning warning) {
            return warning.sentence();
        }
        return null;
    }

    private String name(int host) {
        return pool.host(host).name();
    }
}
