package dev.liveset.daemon.status;

import dev.liveset.HostId;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.UpdateStatus;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a {@link PoolView} as text or JSON for {@code status}, {@code host list} and {@code vm list}. */
public final class StatusFormatter {
    /** What {@code status} and the page say while HA is off. */
    public static final String HA_OFF =
            "HA is off: no VM is restarted when its host fails. To turn it on: liveset ha on";

    private static final long MIB_PER_GIB = 1024;

    /** Limits that keep the most serious problem from scrolling off a terminal. */
    private static final int OF_A_KIND = 2;

    private static final int HOSTS_IN_STATUS = 8;
    private static final int GUESTS_IN_STATUS = 12;

    private final PoolView view;
    private final Map<UUID, String> guestNames;

    public StatusFormatter(PoolView view) {
        this(view, Map.of());
    }

    /** @param guestNames of the guests outside the pool. One without a name is shown by its id. */
    StatusFormatter(PoolView view, Map<UUID, String> guestNames) {
        this.view = view;
        this.guestNames = guestNames;
    }

    /** The word for the state of a host or a VM, in all messages and on the page. */
    public static String word(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** @param verbose whether to include protocol detail */
    public String status(boolean verbose) {
        StringBuilder text = new StringBuilder(summary()).append("\n\n");
        view.whyStale().ifPresent(why -> text.append(PlainText.of(why)).append(" This status may be incomplete.\n"));
        if (view.problems().isEmpty() && !view.isStale()) {
            text.append("No problems.\n");
        }
        for (List<Problem> alike : ProblemText.byKind(view.problems())) {
            int shown = alike.size() <= OF_A_KIND + 1 ? alike.size() : OF_A_KIND;
            alike.subList(0, shown).forEach(problem -> report(problem, verbose, text));
            if (shown < alike.size()) {
                text.append("! ").append(PlainText.of(ProblemText.rest(alike, shown)));
                text.append("\n  For each of them: liveset why NAME\n");
            }
        }
        boolean fits = view.hosts().size() <= HOSTS_IN_STATUS;
        return text + "\n" + (fits ? hostTable(view.hosts(), false) : "To list the hosts: liveset host list\n")
                + otherGuests();
    }

    private String otherGuests() {
        List<String> guests = new ArrayList<>();
        for (HostView host : view.hosts()) {
            otherGuests(host).forEach(guest -> guests.add(PlainText.of(guest) + " on " + host.name()));
        }
        if (guests.isEmpty() || view.isLivesetOnly()) {
            return "";
        }
        String names = guests.size() <= GUESTS_IN_STATUS ? String.join(", ", guests) : TextTable.few(guests);
        return "\nRunning outside the pool, so not protected: " + names + ".\n"
                + "  To protect one, run on its host: liveset vm protect NAME\n";
    }

    private List<String> otherGuests(HostView host) {
        return host.otherGuests().stream()
                .map(id -> guestNames.getOrDefault(id, id.toString()))
                .sorted()
                .toList();
    }

    private void report(Problem problem, boolean verbose, StringBuilder text) {
        text.append("! ").append(PlainText.of(ProblemText.headline(problem)));
        text.append("\n  " + PlainText.of(ProblemText.toDo(problem, view)) + "\n");
        if (verbose && !problem.detail().isEmpty()) {
            text.append("  Detail: ").append(PlainText.of(problem.detail())).append('\n');
        }
    }

    /** Two lines on the hosts, the VMs and HA. */
    private String summary() {
        List<String> online = names(host -> host.isLive() && host.state() != HostView.State.NOT_RESPONDING);
        List<String> leaving = names(host -> host.isLive() && host.isTakenOut());
        return "Pool " + view.name() + ": " + online.size() + " of "
                + TextTable.count(view.hosts().size(), "host") + " online"
                + (leaving.isEmpty() ? "" : " (leaving: " + TextTable.few(leaving) + ")")
                + view.master().map(master -> ", master " + master.name()).orElse(", no master") + ". " + vmCounts()
                + "\n" + ha() + update().map(this::describe).orElse("");
    }

    /** A host that is out does not know how the update has gone on. */
    private Optional<UpdateStatus> update() {
        return view.update().filter(update -> !view.isStale() && !update.left().isEmpty());
    }

    private String describe(UpdateStatus update) {
        List<String> left = namesOf(update.left());
        return "\nAn update " + (update.isRunning() ? "is under way" : "has stopped") + " at " + left.get(0) + "."
                + (update.done().isEmpty() ? "" : " Done: " + TextTable.few(namesOf(update.done())) + ".")
                + " Left: " + TextTable.few(left) + "."
                + (update.isRunning() ? "" : "\nRepeat its command to resume it, or run: liveset pool update --forget");
    }

    private Map<String, Object> updateMap(UpdateStatus update) {
        return new TreeMap<>(
                Map.of("running", update.isRunning(), "done", namesOf(update.done()), "left", namesOf(update.left())));
    }

    private List<String> namesOf(List<UUID> hosts) {
        return hosts.stream().map(id -> view.host(id).orElseThrow().name()).toList();
    }

    private List<String> names(Predicate<HostView> condition) {
        return view.hosts().stream().filter(condition).map(HostView::name).toList();
    }

    private String vmCounts() {
        Map<VmView.State, Integer> counts = new TreeMap<>();
        view.vms().forEach(vm -> counts.merge(vm.state(), 1, Integer::sum));
        StringJoiner text = new StringJoiner(", ", "VMs: ", ".").setEmptyValue("No VMs.");
        counts.forEach((state, count) -> text.add(count + " " + word(state)));
        return text.toString();
    }

    private String ha() {
        if (view.isLivesetOnly()) {
            return "Liveset-only mode: other software runs the VMs. "
                    + (view.haEnabled()
                            ? "To see which hosts are fenced: liveset fate"
                            : "HA is off, so no host is fenced. To turn it on: liveset ha on" + watchdogs());
        } else if (!view.haEnabled()) {
            return HA_OFF + watchdogs();
        }
        boolean isKnown = view.vms().stream().anyMatch(VmView::shouldRun) && tolerated() != null;
        return "HA is on."
                + (isKnown ? " The pool can tolerate " + TextTable.count(tolerated(), "host failure") + "." : "")
                + exceptions().map(text -> "\n" + PlainText.of(text)).orElse("");
    }

    /** Whoever has turned HA off for work on a switch or the storage waits until no host is armed. */
    private String watchdogs() {
        List<String> armed = names(host -> host.isLive() && host.armed().orElse(false));
        List<String> unknown = names(host -> host.isLive() && host.armed().isEmpty());
        if (armed.isEmpty() && unknown.isEmpty()) {
            return view.isStale() ? "" : "\nNo host is armed.";
        }
        return (armed.isEmpty() ? "" : "\nStill armed, so an outage can reset them: " + TextTable.few(armed) + ".")
                + (unknown.isEmpty() ? "" : "\nMay still be armed: " + TextTable.few(unknown) + ".");
    }

    /** Names the running, protected VMs that a promise of at least one failure leaves out. */
    public Optional<String> exceptions() {
        boolean promises = view.haEnabled() && view.failuresTolerated().orElse(0) > 0;
        return Optional.of(
                        promises
                                ? uncovered()
                                        .filter(vm -> vm.host().isPresent())
                                        .map(VmView::name)
                                        .toList()
                                : List.<String>of())
                .filter(names -> !names.isEmpty())
                .map(names -> "The failure guarantee does not cover " + TextTable.few(names)
                        + ". For the reason: liveset ha max");
    }

    private Stream<VmView> uncovered() {
        return view.vms().stream().filter(vm -> vm.whyNotCovered().isPresent());
    }

    private Integer tolerated() {
        return view.failuresTolerated().isPresent() ? view.failuresTolerated().getAsInt() : null;
    }

    /** How many host failures the pool can tolerate, and whether it survives the loss of a rack. */
    public String max(boolean json) {
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("ha_plan_exists_for", tolerated());
            view.toleratesRackLoss().ifPresent(survives -> all.put("tolerates_rack", survives));
            if (uncovered().findAny().isPresent()) {
                all.put(
                        "not_covered",
                        uncovered()
                                .map(vm -> Map.of(
                                        "name",
                                        vm.name(),
                                        "uuid",
                                        vm.id(),
                                        "reason",
                                        vm.whyNotCovered().orElseThrow()))
                                .toList());
            }
            return JsonText.of(all);
        } else if (tolerated() != null) {
            return "The pool can tolerate " + TextTable.count(tolerated(), "host failure") + " now.\n"
                    + uncovered()
                            .map(vm -> PlainText.of("Not covered: " + vm.name() + ", because "
                                            + vm.whyNotCovered().orElseThrow())
                                    + ".\n")
                            .collect(Collectors.joining())
                    + PlainText.of(view.explainRackLoss().orElse(""));
        }
        return view.knowsVmStates()
                ? "The pool cannot tolerate any host failure: some VMs do not fit even now. To list them: liveset status"
                : "Unknown: the statefile is not responding.";
    }

    /** Lists the hosts that have these labels. */
    public String hosts(Map<String, String> labels) {
        List<HostView> hosts = view.hosts(labels);
        return hosts.isEmpty() && !labels.isEmpty() ? "No host has these labels.\n" : hostTable(hosts, true);
    }

    private String hostTable(List<HostView> hosts, boolean showsLabels) {
        TextTable table = new TextTable("HOST", "STATE", "VMS", "MEMORY FOR VMS", "");
        for (HostView host : hosts) {
            long memory = host.memoryMib().orElse(-1);
            StringJoiner more = new StringJoiner(", ");
            Map<String, Long> used = host.usedResources();
            Map<String, Long> declared = new TreeMap<>(host.resources());
            // A VM keeps running when its host no longer declares a resource.
            used.keySet().forEach(name -> declared.putIfAbsent(name, 0L));
            declared.forEach((name, all) -> more.add(used.getOrDefault(name, 0L) + " of " + all + " " + name));
            if (!host.rack().isEmpty()) {
                more.add("rack " + host.rack());
            }
            if (showsLabels && !host.labels().isEmpty()) {
                more.add("labels " + PlainText.of(host.settings().get(Attribute.HOST_LABELS.key())));
            }
            table.add(
                    host.name(),
                    word(host.state())
                            + (host.isDegraded() ? ", degraded" : "")
                            + (host.isCordoned() ? ", cordoned" : "")
                            + (host.isMaster() ? ", master" : ""),
                    Integer.toString(host.vms().size()),
                    memory < 0 ? "?" : amount(host.usedMemoryMib()) + " of " + amount(memory),
                    (more + (host.id().equals(view.observer()) ? " (this host)" : "")).strip());
        }
        return table.toString();
    }

    /** Lists the VMs that have these labels. */
    public String vms(Map<String, String> labels) {
        List<VmView> vms = view.vms(labels);
        if (vms.isEmpty() && !labels.isEmpty()) {
            return "No VM has these labels.\n";
        }
        boolean hasLabels = vms.stream().anyMatch(vm -> !vm.labels().isEmpty());
        TextTable table =
                new TextTable("VM", "STATE", "HOST", "MEMORY", "PROTECTION", "ORDER", hasLabels ? "LABELS" : "");
        for (VmView vm : vms) {
            table.add(
                    PlainText.of(vm.name()),
                    word(vm.state()),
                    vm.host().map(HostView::name).orElse("-"),
                    vm.presentMemoryMib() == vm.memoryMib()
                            ? amount(vm.memoryMib())
                            : amount(vm.presentMemoryMib()) + " -> " + amount(vm.memoryMib()),
                    protection(vm),
                    Integer.toString(vm.order()),
                    hasLabels ? PlainText.of(vm.settings().getOrDefault(Attribute.LABELS.key(), "")) : "");
        }
        String warning =
                view.knowsVmStates() ? "" : "The statefile is not responding, so HOST is where each VM is assigned.\n";
        return view.vms().isEmpty()
                ? "The pool has no VMs yet. Add one: liveset vm add NAME MEMORY\n"
                : warning + table;
    }

    private static String protection(VmView vm) {
        return switch (vm.protection()) {
            case RESTART -> "restart";
            case BEST_EFFORT -> "best-effort";
            case UNPROTECTED -> "none";
        };
    }

    private static String amount(long mib) {
        boolean isRound = mib >= 10 * MIB_PER_GIB || mib >= MIB_PER_GIB && mib % MIB_PER_GIB == 0;
        return isRound ? mib / MIB_PER_GIB + " GiB" : mib + " MiB";
    }

    public String statusJson() {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("pool", view.name());
        all.put("host", view.host(view.observer()).map(HostView::name).orElse(null));
        all.put("online", view.isOnline());
        all.put("master", view.master().map(HostView::name).orElse(null));
        all.put("ha_enabled", view.haEnabled());
        all.put("ha_host_failures_to_tolerate", view.failuresToTolerate());
        all.put("ha_plan_exists_for", tolerated());
        update().ifPresent(update -> all.put("update", updateMap(update)));
        all.put("troubles", view.problems().stream().map(this::problemMap).toList());
        all.put("hosts", view.hosts().stream().map(StatusFormatter::hostMap).toList());
        Map<String, Object> guests = new TreeMap<>();
        view.hosts().stream()
                .filter(host -> !host.otherGuests().isEmpty())
                .forEach(host -> guests.put(host.name(), otherGuests(host)));
        if (!guests.isEmpty()) {
            all.put("other_guests", guests);
        }
        return JsonText.of(all);
    }

    private Map<String, Object> problemMap(Problem problem) {
        Map<String, Object> one = new LinkedHashMap<>();
        one.put("code", problem.alertName());
        one.put("problem", problem.code().name());
        one.put("alert", problem.isAlert());
        one.put("planned", problem.isPlanned());
        one.put("since_ms", problem.since().map(Instant::toEpochMilli).orElse(null));
        one.put("what", problem.message());
        one.put("to_do", ProblemText.toDo(problem, view));
        one.put("detail", problem.detail().isEmpty() ? null : problem.detail());
        return one;
    }

    public String hostsJson(Map<String, String> labels) {
        return JsonText.of(
                view.hosts(labels).stream().map(StatusFormatter::hostMap).toList());
    }

    private static Map<String, Object> hostMap(HostView host) {
        Map<String, Object> one = new LinkedHashMap<>();
        one.put("name", host.name());
        one.put("uuid", HostId.of(host.id()));
        one.put(
                "addresses",
                host.addresses().stream()
                        .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
                        .toList());
        one.put("in", host.isLive());
        one.put("off", host.isTakenOut());
        one.put("maintenance", host.isInMaintenance());
        one.put("settings", pairs(host.settings()));
        putUnlessEmpty("labels", host.labels(), one);
        putUnlessEmpty("resources", host.resources(), one);
        putUnlessEmpty("used_resources", host.usedResources(), one);
        one.put("armed", host.armed().orElse(null));
        one.put("memory_mib", host.memoryMib().isPresent() ? host.memoryMib().getAsLong() : null);
        one.put("vms", host.vms().stream().map(VmView::name).toList());
        return one;
    }

    private static void putUnlessEmpty(String key, Map<String, ?> values, Map<String, Object> into) {
        if (!values.isEmpty()) {
            into.put(key, values);
        }
    }

    private static List<String> pairs(Map<String, String> settings) {
        return settings.entrySet().stream().map(Object::toString).toList();
    }

    public String vmsJson(Map<String, String> labels) {
        return JsonText.of(view.vms(labels).stream().map(StatusFormatter::vmMap).toList());
    }

    public static Map<String, Object> vmMap(VmView vm) {
        String state = switch (vm.state()) {
            case RUNNING, PAUSED, CRASHED -> "runs";
            case STARTING -> "starts";
            case MIGRATING -> "moves";
            case STOPPING -> "stops";
            case DOWN -> "down";
            case UNKNOWN -> "unclear";
            case STOPPED -> "off";
        };
        Map<String, Object> one = new LinkedHashMap<>();
        one.put("name", vm.name());
        one.put("uuid", vm.id());
        one.put("state", state);
        one.put("host", vm.host().map(HostView::name).orElse(null));
        one.put("guest", word(vm.state()));
        one.put("to_run", vm.shouldRun());
        one.put("memory_mib", vm.memoryMib());
        one.put("present_memory_mib", vm.presentMemoryMib());
        one.put("protection", protection(vm));
        one.put("order", vm.order());
        one.put("start_delay_ms", vm.startDelay().toMillis());
        one.put("hosts", vm.allowedHosts().stream().map(HostView::name).toList());
        one.put("group", vm.group() == 0 ? null : vm.group());
        one.put("always_apart", vm.isAlwaysApart());
        one.put("stays_down", vm.staysDown());
        one.put("settings", pairs(vm.settings()));
        putUnlessEmpty("labels", vm.labels(), one);
        putUnlessEmpty("resources", vm.resources(), one);
        return one;
    }
}
