package dev.liveset.daemon.status;

import dev.liveset.HostSet;
import dev.liveset.PoolSteps;
import dev.liveset.TimingPresets;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolPicture.VmState;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats a {@link PoolPicture} as text or JSON for {@code status}, {@code host list} and {@code vm list}. */
public final class StatusFormatter {
    /** What {@code status} and the page say while HA is off. */
    public static final String HA_OFF =
            "HA is off: no VM is restarted when its host fails. To turn it on: liveset ha on";

    private static final long MIB_PER_GIB = 1024;

    /** Limits that keep the most serious problem from scrolling off a terminal. */
    private static final int OF_A_KIND = 2;

    private static final int HOSTS_IN_STATUS = 8;

    private final PoolPicture picture;
    private final List<PoolPicture.Vm> vms;

    public StatusFormatter(PoolPicture picture) {
        this.picture = picture;
        vms = picture.vms();
    }

    /** @param verbose whether to include protocol detail */
    public String status(List<Trouble> troubles, boolean verbose) {
        StringBuilder text = new StringBuilder(summary()).append("\n\n");
        if (troubles.isEmpty()) {
            text.append("No problems.\n");
        }
        for (List<Trouble> alike : Trouble.byKind(troubles)) {
            int shown = alike.size() <= OF_A_KIND + 1 ? alike.size() : OF_A_KIND;
            alike.subList(0, shown).forEach(trouble -> report(trouble, verbose, text));
            if (shown < alike.size()) {
                List<String> names = alike.subList(shown, alike.size()).stream()
                        .map(Trouble::subject)
                        .toList();
                text.append("! Also affected: ")
                        .append(PlainText.of(TextTable.few(names)))
                        .append(".\n  For each of them: liveset why NAME\n");
            }
        }
        boolean fits = picture.hosts().size() <= HOSTS_IN_STATUS;
        return text.append('\n')
                .append(fits ? hosts() : "To list the hosts: liveset host list\n")
                .toString();
    }

    private static void report(Trouble trouble, boolean verbose, StringBuilder text) {
        text.append("! ").append(PlainText.of(trouble.headline()));
        text.append("\n  ").append(PlainText.of(trouble.toDo())).append('\n');
        if (verbose && !trouble.detail().isEmpty()) {
            text.append("  Detail: ").append(PlainText.of(trouble.detail())).append('\n');
        }
    }

    /** Two lines on the hosts, the VMs and HA. */
    private String summary() {
        int master = picture.status().master();
        long online = picture.hosts().stream()
                .filter(host -> picture.isIn(host) && !picture.isSilent(host))
                .count();
        return "Pool " + picture.pool().name() + ": " + online + " of "
                + TextTable.count(picture.hosts().size(), "host") + " online" + leaving()
                + (master < 0 ? ", no master. " : ", master " + picture.name(master) + ". ") + vmCounts() + "\n" + ha();
    }

    private String vmCounts() {
        if (vms.isEmpty()) {
            return "No VMs.";
        }
        Map<VmState, Long> counts =
                vms.stream().collect(Collectors.groupingBy(PoolPicture.Vm::state, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey().word())
                .collect(Collectors.joining(", ", "VMs: ", "."));
    }

    private String ha() {
        if (picture.isLivesetOnly()) {
            return "Liveset-only mode: other software runs the VMs. To see which hosts are fenced: liveset fate";
        }
        if (!picture.table().haEnabled()) {
            return HA_OFF;
        }
        int tolerates = vms.stream().anyMatch(vm -> vm.record().shouldRun()) ? picture.tolerates() : -1;
        return tolerates < 0 ? "HA is on." : "HA is on. The pool can tolerate " + Trouble.failures(tolerates) + ".";
    }

    private String leaving() {
        List<String> names = picture.hosts().stream()
                .filter(host -> picture.isIn(host) && picture.isOff(host))
                .map(picture::name)
                .toList();
        return names.isEmpty() ? "" : " (leaving: " + TextTable.few(names) + ")";
    }

    public String settings() {
        String disk = picture.pool().edition().statefile().disk();
        return "Timings: " + preset().orElse("as in the configuration file") + ". Policy: " + policy() + ". Statefile: "
                + (disk.isEmpty() ? "as in the configuration file" : PlainText.of(disk)) + ".";
    }

    /** A null value means that the setting comes from the host's file. */
    public String settingsJson() {
        String disk = picture.pool().edition().statefile().disk();
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("timings", preset().orElse(null));
        all.put("policy", policy());
        all.put("disk", disk.isEmpty() ? null : disk);
        return JsonText.of(all);
    }

    private Optional<String> preset() {
        return TimingPresets.NAMES.stream()
                .filter(name -> PoolSteps.isSame(
                        TimingPresets.named(name), picture.pool().timings()))
                .findFirst();
    }

    private String policy() {
        return picture.pool().policy().name().toLowerCase(Locale.ROOT);
    }

    public String hosts() {
        TextTable table = new TextTable("HOST", "STATE", "VMS", "MEMORY FOR VMS", "");
        for (int host : picture.hosts()) {
            Manifest manifest = picture.manifest(host);
            long used =
                    on(host).stream().mapToLong(vm -> vm.record().memoryMib()).sum();
            String rack = picture.table().hostAttributes(host).get(Attribute.RACK);
            table.add(
                    picture.name(host),
                    state(host),
                    Integer.toString(on(host).size()),
                    manifest == null ? "?" : amount(used) + " of " + amount(manifest.memoryMib()),
                    ((rack.isEmpty() ? "" : "rack " + rack)
                                    + (host == picture.status().host() ? " (this host)" : ""))
                            .strip());
        }
        return table.toString();
    }

    private List<PoolPicture.Vm> on(int host) {
        return vms.stream().filter(vm -> vm.host() == host).toList();
    }

    private String state(int host) {
        return picture.stateWord(host)
                + (picture.fitness(host).degraded() ? ", degraded" : "")
                + (picture.isCordoned(host) ? ", cordoned" : "")
                + (host == picture.status().master() ? ", master" : "");
    }

    public String vms() {
        TextTable table = new TextTable("VM", "STATE", "HOST", "MEMORY", "PROTECTION", "ORDER");
        for (PoolPicture.Vm vm : vms) {
            VmRecord record = vm.record();
            table.add(
                    PlainText.of(record.name()),
                    picture.stateWord(vm),
                    picture.name(vm.host()),
                    amount(record.memoryMib()),
                    protection(record),
                    Integer.toString(record.order()));
        }
        String warning =
                picture.hasDisk() ? "" : "The statefile is not responding, so HOST is where each VM is assigned.\n";
        return vms.isEmpty() ? "The pool has no VMs yet. Add one: liveset vm add NAME MEMORY\n" : warning + table;
    }

    private static String protection(VmRecord vm) {
        return switch (vm.protection()) {
            case RESTART -> "restart";
            case BEST_EFFORT -> "best-effort";
            case UNPROTECTED -> "none";
        };
    }

    static String amount(long mib) {
        return mib >= 10 * MIB_PER_GIB || mib >= MIB_PER_GIB && mib % MIB_PER_GIB == 0
                ? String.format(Locale.ROOT, "%d GiB", mib / MIB_PER_GIB)
                : mib + " MiB";
    }

    public String statusJson(List<Trouble> troubles) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("pool", picture.pool().name());
        all.put("host", picture.name(picture.status().host()));
        all.put("online", picture.status().online());
        all.put(
                "master",
                picture.status().master() < 0
                        ? null
                        : picture.name(picture.status().master()));
        all.put("ha_enabled", picture.table().haEnabled());
        all.put("ha_host_failures_to_tolerate", picture.table().hostFailuresToTolerate());
        all.put("ha_plan_exists_for", picture.tolerates() < 0 ? null : picture.tolerates());
        all.put(
                "troubles",
                troubles.stream()
                        .map(trouble -> {
                            Map<String, Object> one = new LinkedHashMap<>();
                            one.put("code", trouble.code());
                            one.put("since_ms", trouble.sinceMillis() == 0 ? null : trouble.sinceMillis());
                            one.put("what", trouble.what());
                            one.put("to_do", trouble.toDo());
                            one.put("detail", trouble.detail().isEmpty() ? null : trouble.detail());
                            return one;
                        })
                        .toList());
        all.put("hosts", hostMaps());
        return JsonText.of(all);
    }

    public String hostsJson() {
        return JsonText.of(hostMaps());
    }

    private List<Map<String, Object>> hostMaps() {
        List<Map<String, Object>> hosts = new ArrayList<>();
        for (int host : picture.hosts()) {
            Manifest manifest = picture.manifest(host);
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("name", picture.name(host));
            one.put("uuid", picture.pool().host(host).id());
            one.put(
                    "addresses",
                    picture.pool().host(host).addresses().stream()
                            .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
                            .toList());
            one.put("in", picture.isIn(host));
            one.put("off", picture.isOff(host));
            one.put("maintenance", picture.intent().isInMaintenance(host));
            one.put("settings", picture.table().hostAttributes(host).format(picture::name));
            one.put("armed", manifest == null ? null : manifest.armed());
            one.put("memory_mib", manifest == null ? null : manifest.memoryMib());
            one.put("vms", on(host).stream().map(vm -> vm.record().name()).toList());
            hosts.add(one);
        }
        return hosts;
    }

    public String vmsJson() {
        return JsonText.of(vms.stream()
                .map(vm -> {
                    VmRecord record = vm.record();
                    Map<String, Object> one = new LinkedHashMap<>();
                    one.put("name", record.name());
                    one.put("uuid", record.vm());
                    one.put("state", vm.state().name().toLowerCase(Locale.ROOT));
                    one.put("host", vm.host() < 0 ? null : picture.name(vm.host()));
                    one.put("guest", picture.stateWord(vm));
                    one.put("to_run", record.shouldRun());
                    one.put("memory_mib", record.memoryMib());
                    one.put("protection", protection(record));
                    one.put("order", record.order());
                    one.put("start_delay_ms", record.startDelayMillis());
                    one.put(
                            "hosts",
                            picture.hosts().stream()
                                    .filter(host -> HostSet.contains(record.allowedHosts(), host))
                                    .map(picture::name)
                                    .toList());
                    one.put("group", record.group() == 0 ? null : record.group());
                    one.put("always_apart", record.hardGroup());
                    one.put("stays_down", record.haltedStaysDown());
                    one.put("settings", record.attributes().format(picture::name));
                    return one;
                })
                .toList());
    }
}
