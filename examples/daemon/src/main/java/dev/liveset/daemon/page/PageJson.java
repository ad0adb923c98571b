package dev.liveset.daemon.page;

import dev.liveset.HostConfig;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.daemon.status.ProblemText;
import dev.liveset.daemon.status.StatusFormatter;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.member.FailoverTime;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Severity;
import dev.liveset.member.VmView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The pool as JSON for the page's script:
 *
 * <pre>
 * {"pool": "Lab", "by": "h1", "master": "h1", "ha": true, "tolerate": 1, "tolerates": 1, "timeouts": [2000, 2000],
 *  "hosts": [["h1", "online", 210, 180, "online", 4096, 16384, 1, "rack1"], …],
 *  "statefile": "/srv/statefile", "statefileAccess": true, "failoverTime": "…", "urgencies": ["critical"],
 *  "alerts": ["…"], "failovers": [[1767225600000, "…", "…"], …], "news": [[1767225600000, "…"], …],
 *  "table": "1.5", "vms": [["ID", "db1", "restart", 0, "runs", 4096, "running", 0, 1, 30000], …]}
 * </pre>
 *
 * A host has its name, its state, the ms since its heartbeat and since its statefile write, the word for its state, the
 * MiB that its VMs use and that it has for VMs, the number of its VMs, and its rack. A VM has its id, name and
 * protection, the host it is assigned to, {@code runs}, {@code waits} or {@code down} by that assignment, its MiB,
 * the word for its state, the host it is on, its start order and its start delay in ms. Each alert has an urgency.
 * An unknown number is -1.
 */
final class PageJson {
    /** The page describes at most this many problems of one kind, because thousands of VMs may be down. */
    private static final int OF_A_KIND = 3;

    /** The page does not examine the VMs' storage, which may hang. */
    private static final String LOCKS = " 'liveset doctor' includes that wait.";

    record Alert(Severity severity, String sentence) {}

    /** An event or a failover. Only a failover has a detail. */
    record Item(long atMillis, String sentence, String detail) {}

    private final String withoutVms;
    private final String version;
    private final String vms;

    /**
     * @param pool gives the timeouts, and the place of each host in the list
     * @param time asked only if the host is online
     */
    PageJson(
            PoolView view,
            PoolConfig pool,
            String statefile,
            Supplier<FailoverTime> time,
            List<Item> failovers,
            List<Item> news) {
        List<UUID> slots = pool.hosts().stream().map(host -> host.id().uuid()).toList();
        vms = JsonText.of(view.vms().stream().map(vm -> vm(vm, slots)).toList());
        version = UUID.nameUUIDFromBytes(vms.getBytes(StandardCharsets.UTF_8)).toString();
        List<Alert> alerts = alerts(view);
        Timings timings = pool.timings();
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("pool", pool.name());
        all.put("by", view.host(view.observer()).map(HostView::name).orElse(null));
        all.put("master", view.master().map(HostView::name).orElse(null));
        all.put("ha", view.isOnline() ? view.haEnabled() : null);
        all.put("tolerate", view.failuresToTolerate());
        all.put("tolerates", view.failuresTolerated().orElse(-1));
        all.put(
                "timeouts",
                List.of(timings.heartbeatTimeoutNanos() / 1_000_000, timings.statefileTimeoutNanos() / 1_000_000));
        all.put(
                "hosts",
                pool.hosts().stream()
                        .map(slot ->
                                view.host(slot.id().uuid()).map(PageJson::host).orElse(unknown(slot)))
                        .toList());
        all.put("alerts", alerts.stream().map(Alert::sentence).toList());
        all.put(
                "urgencies",
                alerts.stream()
                        .map(alert -> StatusFormatter.word(alert.severity))
                        .toList());
        all.put("statefile", view.isOnline() ? statefile : "");
        all.put("statefileAccess", view.hasStatefileAccess());
        all.put(
                "failovers",
                failovers.stream()
                        .map(item -> List.of(item.atMillis, item.sentence, item.detail))
                        .toList());
        all.put(
                "news",
                news.stream().map(item -> List.of(item.atMillis, item.sentence)).toList());
        boolean restarts = view.isOnline() && view.haEnabled() && !view.isLivesetOnly();
        all.put("failoverTime", restarts ? time.get().sentence() + LOCKS : "");
        all.put("table", version);
        withoutVms = JsonText.of(all);
    }

    /** Leaves the VMs out if the client has this version of them. */
    String text(String knownVms) {
        return version.equals(knownVms)
                ? withoutVms
                : withoutVms.substring(0, withoutVms.length() - 1) + ",\"vms\":" + vms + "}";
    }

    /** Returns the JSON for a pool in which no host answers. */
    static String empty(PoolConfig pool, String sentence) {
        return "{\"pool\":" + JsonText.of(pool.name())
                + ",\"by\":null,\"master\":null,\"ha\":null,\"tolerate\":0,\"tolerates\":-1,\"timeouts\":[0,0],\"hosts\":"
                + JsonText.of(pool.hosts().stream().map(PageJson::unknown).toList()) + ",\"alerts\":"
                + JsonText.of(List.of(sentence))
                + ",\"urgencies\":[\"critical\"],\"failovers\":[],\"news\":[],\"table\":\"\",\"vms\":[]}";
    }

    static List<Alert> alerts(PoolView view) {
        List<Alert> alerts = new ArrayList<>();
        if (view.isOnline()
                && !view.haEnabled()
                && view.problems().stream().noneMatch(problem -> problem.code() == Problem.Code.HA_NEVER_ON)) {
            alerts.add(new Alert(Severity.WARNING, StatusFormatter.HA_OFF));
        }
        if (view.problems().isEmpty()) {
            view.whyStale().ifPresent(why -> alerts.add(new Alert(Severity.WARNING, why)));
        }
        for (List<Problem> alike : ProblemText.byKind(view.problems())) {
            Severity severity = alike.stream().allMatch(Problem::isPlanned)
                    ? Severity.NOTICE
                    : alike.get(0).severity();
            alike.stream().limit(OF_A_KIND).forEach(one -> alerts.add(new Alert(severity, ProblemText.of(one, view))));
            if (alike.size() > OF_A_KIND) {
                alerts.add(new Alert(severity, ProblemText.rest(alike, OF_A_KIND)));
            }
        }
        new StatusFormatter(view).exceptions().ifPresent(text -> alerts.add(new Alert(Severity.NOTICE, text)));
        return alerts;
    }

    private static List<Object> unknown(HostConfig slot) {
        return List.of(slot.name(), slot.isVacant() ? "vacant" : "unknown", -1, -1, "unknown", -1, -1, 0, "");
    }

    private static List<Object> host(HostView host) {
        String state = switch (host.state()) {
            case ONLINE, LEAVING, ENTERING_MAINTENANCE -> "online";
            case NOT_RESPONDING -> "silent";
            case JOINING -> "starting";
            case SHUT_DOWN, MAINTENANCE, SUSPENDED -> "excluded";
            case OFFLINE -> "absent";
            case UNKNOWN -> "unknown";
        };
        return List.of(
                host.name(),
                state,
                host.heartbeatAge().map(Duration::toMillis).orElse(-1L),
                host.statefileAge().map(Duration::toMillis).orElse(-1L),
                StatusFormatter.word(host.state()),
                host.usedMemoryMib(),
                host.memoryMib().orElse(-1),
                host.vms().size(),
                host.rack());
    }

    private static List<Object> vm(VmView vm, List<UUID> slots) {
        boolean hasHost = vm.assignedHost().filter(HostView::isLive).isPresent();
        return List.of(
                vm.id(),
                vm.name(),
                StatusFormatter.word(vm.protection()).replace(' ', '-'),
                vm.assignedHost().map(HostView::id).map(slots::indexOf).orElse(-1),
                !vm.shouldRun() ? "down" : hasHost ? "runs" : "waits",
                vm.memoryMib(),
                StatusFormatter.word(vm.state()),
                vm.host().map(HostView::id).map(slots::indexOf).orElse(-1),
                vm.order(),
                vm.startDelay().toMillis());
    }
}
