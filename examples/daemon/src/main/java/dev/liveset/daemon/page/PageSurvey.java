package dev.liveset.daemon.page;

import dev.liveset.daemon.status.HostFailure;
import dev.liveset.daemon.status.PoolHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The latest failovers and events for the page, newest first. */
record PageSurvey(List<PageJson.Item> failovers, List<PageJson.Item> events) {
    private static final int FAILOVERS = 3;
    private static final int EVENTS = 50;

    /** A failover of many VMs must not push everything else off the page. */
    private static final int EVENTS_OF_VMS = 25;

    /** @param failures the failures of all hosts */
    static PageSurvey of(PoolHistory history, List<HostFailure> failures, List<RecentEvents.Item> news) {

        List<RecentEvents.Item> events = new ArrayList<>(news);
        for (HostFailure failure : failures) {
            events.add(new RecentEvents.Item(failure.atMillis(), failure.withoutTime()));
        }
        Stream.concat(
                        history.of(PoolHistory.Kind.HOST).stream(),
                        history.of(PoolHistory.Kind.VM).stream().limit(EVENTS_OF_VMS))
                .forEach(entry -> events.add(new RecentEvents.Item(entry.atMillis(), entry.sentence())));
        events.sort(Comparator.comparingLong(RecentEvents.Item::wallClockMillis).reversed());
        List<PageJson.Item> failovers = history.of(PoolHistory.Kind.FAILOVER).stream()
                .limit(FAILOVERS)
                .map(entry -> withCause(entry, failures))
                .toList();
        return new PageSurvey(
                failovers,
                events.stream()
                        .limit(EVENTS)
                        .map(item -> new PageJson.Item(item.wallClockMillis(), item.sentence(), ""))
                        .toList());
    }

    private static PageJson.Item withCause(PoolHistory.Entry failover, List<HostFailure> failures) {
        String cause = failures.stream()
                .filter(failure ->
                        failure.host().equals(failover.subject()) && failure.atMillis() == failover.atMillis())
                .map(HostFailure::withoutTime)
                .findFirst()
                .orElse(failover.subject() + " failed.");
        return new PageJson.Item(failover.atMillis(), cause + " " + failover.sentence(), failover.detail());
    }
}
