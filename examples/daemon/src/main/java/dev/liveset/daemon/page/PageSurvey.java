package dev.liveset.daemon.page;

import dev.liveset.daemon.status.HostFailure;
import dev.liveset.daemon.status.PoolHistory;
import dev.liveset.daemon.status.Trouble;
import dev.liveset.member.PoolPicture;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The part of the page that needs the manifests or the planner, and is therefore refreshed less often.
 *
 * @param picture has manifests unless the statefile did not answer
 * @param tolerates how many host failures the pool can tolerate; -1 if unknown
 * @param failovers the latest failovers, newest first
 * @param events the latest events, newest first
 */
record PageSurvey(
        PoolPicture picture,
        List<PoolPicture.Vm> vms,
        List<Trouble> troubles,
        int tolerates,
        List<PoolHistory.Entry> failovers,
        List<RecentEvents.Item> events) {
    private static final int FAILOVERS = 3;
    private static final int EVENTS = 50;

    /** A failover of many VMs must not push everything else off the page. */
    private static final int EVENTS_OF_VMS = 25;

    /** @param failures the failures of all hosts */
    static PageSurvey of(
            PoolPicture picture,
            List<Trouble> troubles,
            PoolHistory history,
            List<HostFailure> failures,
            List<RecentEvents.Item> news) {
        List<RecentEvents.Item> events = new ArrayList<>(news);
        for (HostFailure failure : failures) {
            events.add(new RecentEvents.Item(failure.atMillis(), failure.withoutTime()));
        }
        Stream.concat(
                        history.of(PoolHistory.Kind.HOST).stream(),
                        history.of(PoolHistory.Kind.VM).stream().limit(EVENTS_OF_VMS))
                .forEach(entry -> events.add(new RecentEvents.Item(entry.atMillis(), entry.sentence())));
        events.sort(Comparator.comparingLong(RecentEvents.Item::wallClockMillis).reversed());
        List<PoolHistory.Entry> failovers = history.of(PoolHistory.Kind.FAILOVER).stream()
                .limit(FAILOVERS)
                .map(entry -> withCause(entry, failures))
                .toList();
        return new PageSurvey(
                picture,
                picture.vms(),
                troubles,
                picture.tolerates(),
                failovers,
                events.stream().limit(EVENTS).toList());
    }

    private static PoolHistory.Entry withCause(PoolHistory.Entry failover, List<HostFailure> failures) {
        String cause = failures.stream()
                .filter(failure ->
                        failure.host().equals(failover.subject()) && failure.atMillis() == failover.atMillis())
                .map(HostFailure::withoutTime)
                .findFirst()
                .orElse(failover.subject() + " failed.");
        return new PoolHistory.Entry(
                failover.atMillis(),
                failover.kind(),
                failover.subject(),
                cause + " " + failover.sentence(),
                failover.detail());
    }

    /** Changes whenever the list of VMs may have changed. */
    String version() {
        int states = 0;
        for (PoolPicture.Vm vm : vms) {
            states = 31 * states + Objects.hash(picture.stateWord(vm), vm.host());
        }
        return PageJson.version(picture.table(), picture.status().liveset()) + "." + Integer.toHexString(states);
    }
}
