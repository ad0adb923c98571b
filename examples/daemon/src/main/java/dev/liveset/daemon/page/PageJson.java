package dev.liveset.daemon.page;

import dev.liveset.PoolConfig;
import dev.liveset.PoolState;
import dev.liveset.daemon.status.StatusFormatter;
import dev.liveset.daemon.status.Trouble;
import dev.liveset.daemon.status.Trouble.Urgency;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The pool as JSON for the page's script:
 *
 * <pre>
 * {"pool": "Lab", "by": "h1", "master": "h1", "ha": true, "tolerate": 1, "tolerates": 1, "timeouts": [2000, 2000],
 *  "hosts": [["h1", "online", 210, 180, "online", 4096, 16384, 1, "rack1"], …],
 *  "statefile": "/srv/statefile", "statefileAccess": true, "urgencies": ["critical"],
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
    /** The page describes at most this many troubles of one kind, because thousands of VMs may be down. */
    private static final int OF_A_KIND = 5;

    record Alert(Urgency urgency, String sentence) {}

    private PageJson() {}

    /** Returns the JSON object without the VMs and without its closing brace. */
    static String of(PoolPicture picture, PageSurvey survey, String statefile) {
        List<Alert> alerts = alerts(picture, survey.troubles());
        int master = picture.status().master();
        return "{\"pool\":" + JsonText.of(picture.pool().name())
                + ",\"by\":" + JsonText.of(picture.name(picture.status().host()))
                + ",\"master\":" + (master < 0 ? "null" : JsonText.of(picture.name(master)))
                + ",\"ha\":" + picture.table().haEnabled()
                + ",\"tolerate\":" + picture.table().hostFailuresToTolerate()
                + ",\"tolerates\":" + survey.tolerates()
                + ",\"timeouts\":[" + picture.pool().timings().heartbeatTimeoutNanos() / 1_000_000
                + "," + picture.pool().timings().statefileTimeoutNanos() / 1_000_000
                + "],\"hosts\":" + hosts(picture, survey)
                + ",\"alerts\":" + texts(alerts.stream().map(Alert::sentence).toList())
                + ",\"urgencies\":"
                + texts(alerts.stream()
                        .map(alert -> alert.urgency().name().toLowerCase(Locale.ROOT))
                        .toList())
                + ",\"statefile\":" + JsonText.of(statefile)
                + ",\"statefileAccess\":" + picture.status().statefileAccess()
                + ",\"failovers\":"
                + JsonText.of(survey.failovers().stream()
                        .map(entry -> List.of(entry.atMillis(), entry.sentence(), entry.detail()))
                        .toList())
                + ",\"news\":" + news(survey.events()) + ",\"table\":" + JsonText.of(survey.version());
    }

    /** Returns the JSON for a host whose agent is not running. */
    static String empty(PoolConfig pool, String sentence, List<RecentEvents.Item> news) {
        String hosts = pool.hosts().stream()
                .map(host -> "[" + JsonText.of(host.name()) + (host.isVacant() ? ",\"vacant\"" : ",\"unknown\"")
                        + ",-1,-1,\"unknown\",-1,-1,0]")
                .collect(Collectors.joining(",", "[", "]"));
        return "{\"pool\":" + JsonText.of(pool.name())
                + ",\"by\":null,\"master\":null,\"ha\":null,\"tolerate\":0,\"tolerates\":-1,\"timeouts\":[0,0],\"hosts\":"
                + hosts + ",\"alerts\":" + texts(List.of(sentence))
                + ",\"urgencies\":[\"critical\"],\"failovers\":[],\"news\":" + news(news)
                + ",\"table\":\"\",\"vms\":[]}";
    }

    /** Returns a version that changes with the pool table and the liveset. */
    static String version(PoolTable table, long liveset) {
        return table.epoch() + "." + table.sequence() + "." + Long.toHexString(liveset);
    }

    /** Returns one line for each trouble, plus the conditions that only the page lists as alerts. */
    static List<Alert> alerts(PoolPicture picture, List<Trouble> troubles) {
        List<Alert> alerts = new ArrayList<>();
        if (picture.status().poolState() == PoolState.INVALID) {
            alerts.add(new Alert(
                    Urgency.CRITICAL,
                    "The pool was declared invalid, so its hosts stop. Format the statefile to start again."));
        }
        if (!picture.table().haEnabled() && !picture.isLivesetOnly()) {
            alerts.add(new Alert(Urgency.WARNING, StatusFormatter.HA_OFF));
        }
        for (List<Trouble> alike : Trouble.byKind(troubles)) {
            alike.stream()
                    .limit(OF_A_KIND)
                    .forEach(trouble -> alerts.add(new Alert(trouble.urgency(), trouble.words())));
            if (alike.size() > OF_A_KIND) {
                List<String> names =
                        alike.stream().skip(OF_A_KIND).map(Trouble::subject).toList();
                alerts.add(new Alert(alike.get(0).urgency(), "Also affected: " + TextTable.few(names) + "."));
            }
        }
        for (int host = 0; host < picture.reports().size(); host++) {
            String error = picture.reports().get(host).errString();
            if (!error.isEmpty()) {
                alerts.add(new Alert(
                        Urgency.WARNING, "The management agent of " + picture.name(host) + " is unhealthy: " + error));
            }
        }
        return alerts;
    }

    private static String hosts(PoolPicture picture, PageSurvey survey) {
        List<List<Object>> hosts = new ArrayList<>();
        for (int index = 0; index < picture.pool().hostCount(); index++) {
            int host = index;
            List<PoolPicture.Vm> vms =
                    survey.vms().stream().filter(vm -> vm.host() == host).toList();
            hosts.add(List.of(
                    picture.name(host),
                    picture.state(host).name().toLowerCase(Locale.ROOT),
                    picture.heartbeatAgeMillis(host),
                    picture.statefileAgeMillis(host),
                    picture.stateWord(host),
                    vms.stream().mapToLong(vm -> vm.record().memoryMib()).sum(),
                    survey.picture().memoryMib(host),
                    vms.size(),
                    picture.table().hostAttributes(host).get(Attribute.RACK)));
        }
        return JsonText.of(hosts);
    }

    private static String texts(List<String> sentences) {
        return sentences.stream().map(JsonText::of).collect(Collectors.joining(",", "[", "]"));
    }

    private static String news(List<RecentEvents.Item> news) {
        return news.stream()
                .map(item -> "[" + item.wallClockMillis() + "," + JsonText.of(item.sentence()) + "]")
                .collect(Collectors.joining(",", "[", "]"));
    }

    /** The list of VMs alone. */
    static String vms(PageSurvey survey) {
        List<List<Object>> vms = new ArrayList<>();
        for (PoolPicture.Vm vm : survey.vms()) {
            VmRecord record = vm.record();
            String assigned = !record.shouldRun() ? "down" : survey.picture().isWaiting(record) ? "waits" : "runs";
            vms.add(List.of(
                    record.vm(),
                    record.name(),
                    PageCommand.word(record.protection()),
                    PoolPicture.assignedHost(record),
                    assigned,
                    record.memoryMib(),
                    survey.picture().stateWord(vm),
                    vm.host(),
                    record.order(),
                    record.startDelayMillis()));
        }
        return JsonText.of(vms);
    }
}
