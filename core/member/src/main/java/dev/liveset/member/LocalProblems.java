package dev.liveset.member;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.member.Problem.Code;
import dev.liveset.recovery.PoolNews;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Collects the problems that only this host's agent reports. A problem lasts until the agent reports its end. If the
 * agent never reports an end for that kind, it expires 65 minutes after the last report.
 */
final class LocalProblems {
    private static final long UNTIL_ENDED = Long.MAX_VALUE;
    private static final long EXPIRY_MILLIS = TimeUnit.MINUTES.toMillis(65);
    private static final int MOST = 100;

    private record Entry(Problem problem, long sinceMillis, long untilMillis) {}

    private final LongSupplier wallClockMillis;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    LocalProblems(LongSupplier wallClockMillis) {
        this.wallClockMillis = wallClockMillis;
    }

    /** @param self this host's index */
    void take(PoolNews news, PoolConfig pool, int self, PoolTable table) {
        HostConfig here = pool.host(self);
        if (news instanceof PoolNews.HypervisorSilent silent) {
            set(
                    silent.silent(),
                    Problem.ofReport(Code.OWN_HYPERVISOR_SILENT, news.sentence(), "Check its service.")
                            .about(here));
        } else if (news instanceof PoolNews.Paused paused) {
            Problem problem = Problem.of(Code.VM_PAUSED, news.sentence(), "Resume it in the hypervisor, or stop it.");
            set(paused.paused(), problem.about(news.vm(), name(news, table)).on(here));
        } else if (news instanceof PoolNews.TwoCopies) {
            add(of(Code.VM_RAN_TWICE, news).about(news.vm(), name(news, table)).on(here));
        } else if (news instanceof PoolNews.HypervisorWarning) {
            Problem problem = Problem.ofReport(Code.HYPERVISOR_WARNING, news.sentence(), "Check the hypervisor.");
            add((news.vm() == null
                            ? problem.about(here)
                            : problem.about(news.vm(), name(news, table)).on(here))
                    .variant(Integer.toHexString(news.sentence().hashCode())));
        } else if (news instanceof PoolNews.StatefileRestored) {
            add(of(Code.STATEFILE_RESTORED, news));
        } else if (news instanceof PoolNews.KeepsEnding) {
            add(of(Code.VM_ENDED_OFTEN, news)
                    .about(news.vm(), name(news, table))
                    .on(here));
        } else if (news instanceof PoolNews.ManagementIll) {
            add(of(Code.OWN_MANAGEMENT_UNHEALTHY, news).about(here));
        } else if (news instanceof PoolNews.LimitNear near && near.host() >= self) { // The lower index reports.
            add(of(near.ofStatefile() ? Code.STATEFILE_SLOW : Code.HEARTBEATS_LATE, news)
                    .about(pool.host(near.host())));
        }
    }

    private static Problem of(Code code, PoolNews news) {
        return Problem.ofReport(code, news.sentence(), "Check the current state of the pool.");
    }

    private static String name(PoolNews news, PoolTable table) {
        VmRecord record = table.find(news.vm());
        return record == null ? news.vm().toString() : record.name();
    }

    private void set(boolean isThere, Problem problem) {
        if (isThere) {
            put(problem, UNTIL_ENDED);
        } else {
            entries.remove(problem.key());
        }
    }

    private void add(Problem problem) {
        put(problem, wallClockMillis.getAsLong() + EXPIRY_MILLIS);
    }

    private void put(Problem problem, long untilMillis) {
        expire();
        Entry former = entries.get(problem.key());
        long since = former == null ? wallClockMillis.getAsLong() : former.sinceMillis;
        if (former != null || entries.size() < MOST) {
            entries.put(problem.key(), new Entry(problem, since, untilMillis));
        }
    }

    /** A new agent reports again what is still wrong, but not the end of what its predecessor found. */
    void onNewAgent() {
        entries.values().removeIf(entry -> entry.untilMillis == UNTIL_ENDED);
    }

    private void expire() {
        long now = wallClockMillis.getAsLong();
        entries.values().removeIf(entry -> now >= entry.untilMillis);
    }

    List<Problem> now() {
        expire();
        return entries.values().stream()
                .map(entry -> entry.problem.withSince(entry.sinceMillis))
                .toList();
    }
}
