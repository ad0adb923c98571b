package dev.liveset.member.view;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.PoolTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Collects the problems that only this host's agent reports. A problem lasts as long as its cause. What the agent
 * reports only once it is over is shown for a short time, and what may have damaged data for an hour.
 */
final class LocalProblems {
    private static final long UNTIL_ENDED = Long.MAX_VALUE;
    private static final long DAMAGE_MILLIS = TimeUnit.MINUTES.toMillis(65);

    /** Long enough for the journal to raise the problem. */
    private static final long PAST_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private static final int MOST = 100;

    private record Entry(Finding problem, long sinceMillis, long untilMillis) {}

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
                    Finding.ofReport(Code.OWN_HYPERVISOR_SILENT, news.sentence(), "Check its service.")
                            .about(here));
        } else if (news instanceof PoolNews.Paused paused) {
            Finding problem =
                    Finding.of(Code.VM_PAUSED, news.sentence(), "Resume it in the hypervisor, or cut its power.");
            set(paused.paused(), problem.about(news.vm(), name(news, table)).on(here));
        } else if (news instanceof PoolNews.TwoCopies) {
            add(of(Code.VM_RAN_TWICE, news).about(news.vm(), name(news, table)).on(here));
        } else if (news instanceof PoolNews.HypervisorWarning) {
            Finding problem = Finding.ofReport(Code.HYPERVISOR_WARNING, news.sentence(), "Check the hypervisor.");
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
        } else if (news instanceof PoolNews.Restarting) {
            add(of(Code.VM_CRASH_RESTARTED, news)
                    .about(news.vm(), name(news, table))
                    .on(here));
        } else if (news instanceof PoolNews.ManagementIll) {
            set(true, of(Code.OWN_MANAGEMENT_UNHEALTHY, news).about(here));
        } else if (news instanceof PoolNews.LimitNear near && near.host() >= self) { // The lower index reports.
            add(of(near.ofStatefile() ? Code.STATEFILE_SLOW : Code.HEARTBEATS_LATE, news)
                    .about(pool.host(near.host())));
        }
    }

    private static Finding of(Code code, PoolNews news) {
        return Finding.ofReport(code, news.sentence(), "Check the current state of the pool.");
    }

    private static String name(PoolNews news, PoolTable table) {
        VmRecord record = table.find(news.vm());
        return record == null ? news.vm().toString() : record.name();
    }

    private void set(boolean isThere, Finding problem) {
        if (isThere) {
            put(problem, UNTIL_ENDED);
        } else {
            entries.remove(problem.key());
        }
    }

    private void add(Finding problem) {
        boolean mayHaveDamaged = problem.code() == Code.VM_RAN_TWICE || problem.code() == Code.STATEFILE_RESTORED;
        put(problem, wallClockMillis.getAsLong() + (mayHaveDamaged ? DAMAGE_MILLIS : PAST_MILLIS));
    }

    /** The agent says nothing more about a VM that has left this host, or the pool. */
    void onStatus(PoolStatus status) {
        entries.values()
                .removeIf(entry -> entry.problem
                        .vm()
                        .map(VmId::of)
                        .filter(vm -> entry.untilMillis == UNTIL_ENDED
                                ? status.claims().stream()
                                        .noneMatch(claim -> claim.vm().equals(vm))
                                : status.table().epoch() > 0 && status.table().find(vm) == null)
                        .isPresent());
    }

    boolean hasIllManagement() {
        return entries.values().stream().anyMatch(entry -> entry.problem.code() == Code.OWN_MANAGEMENT_UNHEALTHY);
    }

    void onManagementWell() {
        entries.values().removeIf(entry -> entry.problem.code() == Code.OWN_MANAGEMENT_UNHEALTHY);
    }

    private void put(Finding problem, long untilMillis) {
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
                .<Problem>map(entry -> entry.problem.withSince(entry.sinceMillis))
                .toList();
    }
}
