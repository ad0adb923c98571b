package dev.liveset.tools.whatif;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Admission;
import dev.liveset.failover.search.PlannerSession;
import dev.liveset.failover.search.PoolChange;
import dev.liveset.failover.search.Room;
import dev.liveset.words.NearestWord;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** A hypothetical change to the inventory, written on the command line as {@code VERB WHAT}. */
final class ProposedChange {

    /** The list of possible changes, for the help and for errors. */
    static final String VERBS =
            "add-host NAME=MEMORY[,labels=PAIRS][,RESOURCE=AMOUNT], host-memory NAME=MEMORY, lose-host NAME,"
                    + " disable-host NAME, add-vm NAME=MEMORY,HOST[,requires=PAIRS][,RESOURCE=AMOUNT], start-vm NAME=HOST, migrate-vm NAME=HOST,"
                    + " stop-vm NAME, protect NAME or unprotect NAME";

    private final String text;
    private final PlannerPool pool;
    private final List<String> hosts;
    private final List<String> vms;

    ProposedChange(String text, PlannerPool pool) {
        this.text = text;
        this.pool = pool;
        hosts = IntStream.range(0, pool.hostCount())
                .mapToObj(h -> pool.host(h).name())
                .toList();
        vms = IntStream.range(0, pool.vmCount())
                .mapToObj(v -> pool.vm(v).name())
                .toList();
    }

    /**
     * Asks whether the change would be admitted, then carries it out in the session; throws {@link LivesetException}
     * that says what can be changed.
     */
    Admission ask(PlannerSession session) {
        try {
            PoolChange change = change();
            if (change instanceof PoolChange.AddHost add && !add.host().labels().isEmpty()) {
                session.restartWith(Requirements.expecting(add.host(), pool));
            }
            Admission admission = session.admit(change);
            session.apply(change);
            return admission;
        } catch (IllegalArgumentException e) {
            throw new LivesetException(Code.INVALID_CONFIG, "'" + text + "' cannot be: " + e.getMessage());
        }
    }

    private PoolChange change() {
        String[] words = text.strip().split("\\s+", 2);
        String what = words.length == 2 ? words[1] : "";
        return switch (words[0].toLowerCase(Locale.ROOT)) {
            case "add-host" -> addHost(what);
            case "host-memory" -> {
                int host = host(known(what, hosts));
                String amount = after(what, known(what, hosts), "amount of memory");
                yield new PoolChange.SetHost(host, pool.host(host).withMemory(Amounts.memoryMib(amount)));
            }
            case "lose-host" -> {
                int host = host(what);
                yield new PoolChange.SetHost(host, pool.host(host).alive(false));
            }
            case "disable-host" -> {
                int host = host(what);
                yield new PoolChange.SetHost(host, pool.host(host).enabled(false));
            }
            case "add-vm" -> addVm(what);
            case "start-vm" -> runs(what, false);
            case "migrate-vm" -> runs(what, true);
            case "stop-vm" -> {
                int vm = vm(what);
                yield new PoolChange.SetVm(vm, pool.vm(vm).on(PlannerVm.NO_HOST).with(Protection.UNPROTECTED));
            }
            case "protect" -> protection(what, Protection.PROTECTED);
            case "unprotect" -> protection(what, Protection.UNPROTECTED);
            default -> throw refused("is not a known change");
        };
    }

    private PoolChange addHost(String what) {
        String name = added(what);
        if (hosts.stream().anyMatch(name::equalsIgnoreCase)) {
            throw refused("names a host that already exists");
        }
        String[] parts = after(what, name, "amount of memory").split(",", -1);
        PlannerHost host = PlannerHost.of(name, Amounts.memoryMib(parts[0]));
        for (int i = 1; i < parts.length; i++) {
            String part = parts[i].strip();
            if (part.startsWith("rack=")) {
                host = host.inRack(Inventory.normal(part.substring("rack=".length())));
            } else if (part.startsWith("labels=")) {
                host = host.withLabels(pairs(part));
            } else {
                host = host.with(resource(parts[i], host.resources()), amount(parts[i]));
            }
        }
        return new PoolChange.AddHost(host);
    }

    /** A protected VM that runs on a host at once. */
    private PoolChange addVm(String what) {
        String name = added(what);
        if (vms.contains(name)) {
            throw refused("names a VM that already exists");
        }
        String[] parts = after(what, name, "amount of memory").split(",", 2);
        if (parts.length < 2) {
            throw refused("has no host for the VM");
        }
        PlannerVm vm = PlannerVm.named(name, Amounts.memoryMib(parts[0]));
        String rest = parts[1].strip();
        // A host's name may have commas in it, so the longest one that fits is meant.
        String host = hosts.stream()
                .filter(one -> rest.equals(one) || rest.startsWith(one + ","))
                .max(Comparator.comparingInt(String::length))
                .orElse(rest.split(",", 2)[0].strip());
        if (rest.length() > host.length()) {
            for (String part :
                    rest.substring(rest.indexOf(',', host.length()) + 1).split(",", -1)) {
                vm = part.strip().startsWith("requires=")
                        ? vm.withLabels(pairs(part))
                        : vm.with(resource(part, vm.resources()), amount(part));
            }
        }
        return new PoolChange.AddVm(on(Requirements.applied(vm, pool), host));
    }

    /** A VM started, or moved from where it runs. */
    private PoolChange runs(String what, boolean hasRun) {
        String name = known(what, vms);
        int vm = vm(name);
        if ((pool.vm(vm).host() >= 0) != hasRun) {
            throw refused(hasRun ? "names a VM that does not run" : "names a VM that is already running");
        }
        return new PoolChange.SetVm(vm, on(pool.vm(vm), after(what, name, "host for the VM")));
    }

    private PlannerVm on(PlannerVm vm, String hostName) {
        int host = host(hostName);
        boolean may = pool.host(host).alive()
                && pool.host(host).enabled()
                && (vm.allowedHosts() == null || vm.allowedHosts().get(host));
        if (!may || vm.host() == host) {
            throw refused(may ? "names the VM's current host" : "names a host that may not take the VM");
        }
        if (pool.freeMib(host) < vm.memoryMib()) {
            throw refused("needs " + Labels.mib(vm.memoryMib()) + " where " + hostName + " has "
                    + Labels.free(pool.freeMib(host)) + " free");
        }
        new Room(pool).lack(vm, host).ifPresent(lack -> {
            throw refused("names a host that lacks " + lack.words());
        });
        return vm.on(host);
    }

    private Map<String, String> pairs(String part) {
        return Requirements.parse(
                part.substring(part.indexOf('=') + 1).strip(), expected -> refused("needs " + expected));
    }

    private String resource(String part, Map<String, Long> given) {
        String[] capacity = part.strip().split("\\s*=\\s*", 2);
        if (capacity.length != 2 || !pool.resources().contains(capacity[0]) || !capacity[1].matches("[0-9]{1,12}")) {
            throw refused("has '" + part + "' instead of RESOURCE=AMOUNT for a resource of the inventory");
        }
        if (given.containsKey(capacity[0])) {
            throw refused("has '" + capacity[0] + "' twice");
        }
        return capacity[0];
    }

    private static long amount(String part) {
        return Long.parseLong(part.substring(part.indexOf('=') + 1).strip());
    }

    private PoolChange protection(String name, Protection protection) {
        int vm = vm(name);
        return new PoolChange.SetVm(vm, pool.vm(vm).with(protection));
    }

    private int vm(String name) {
        return index(vms, name, "VM");
    }

    private int host(String name) {
        return index(hosts, name, "host");
    }

    private int index(List<String> names, String name, String kind) {
        int index = names.indexOf(Inventory.normal(name));
        if (index < 0) {
            throw refused("names no " + kind + " of the inventory"
                    + NearestWord.of(name, names)
                            .map(near -> " (is it '" + near + "'?)")
                            .orElse(""));
        }
        return index;
    }

    /** The known name in front of an equals sign; names may have such signs in them, so the longest is meant. */
    private static String known(String what, List<String> names) {
        for (int at = what.lastIndexOf('='); at > 0; at = what.lastIndexOf('=', at - 1)) {
            String name = Inventory.normal(what.substring(0, at));
            if (names.contains(name)) {
                return name;
            }
        }
        int at = what.indexOf('=', 1);
        return Inventory.normal(at < 0 ? what : what.substring(0, at));
    }

    /** A new name: the text before the first amount of memory. */
    private String added(String what) {
        for (int at = what.indexOf('=', 1); at > 0; at = what.indexOf('=', at + 1)) {
            if (what.substring(at + 1).strip().matches("[0-9].*")) {
                return name(what.substring(0, at));
            }
        }
        return name(what.indexOf('=', 1) > 0 ? what.substring(0, what.indexOf('=', 1)) : what);
    }

    private String name(String written) {
        if (!Inventory.isName(written)) {
            throw refused("has no name, or one with control characters");
        }
        return Inventory.normal(written);
    }

    /** The text after the equals sign that follows the name. */
    private String after(String what, String name, String missing) {
        for (int at = what.indexOf('=', 1); at > 0; at = what.indexOf('=', at + 1)) {
            if (Inventory.normal(what.substring(0, at)).equals(name)) {
                return what.substring(at + 1).strip();
            }
        }
        throw refused("has no " + missing);
    }

    private LivesetException refused(String why) {
        return new LivesetException(
                Code.INVALID_CONFIG,
                "'" + text + "' " + why + "; write " + VERBS + ", for example \"add-host h9=64 GiB\".");
    }
}
