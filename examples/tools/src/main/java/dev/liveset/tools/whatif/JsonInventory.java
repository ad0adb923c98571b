package dev.liveset.tools.whatif;

import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.words.NearestWord;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads an inventory in JSON: {@code {"resources": [...], "groups": [...], "hosts": [...], "vms": [...]}}. Only {@code
 * hosts} and {@code vms} are required; see {@code liveset whatif --help}.
 */
final class JsonInventory {

    static final Set<String> TOP = Set.of("resources", "groups", "hosts", "vms");
    private static final Set<String> GROUP = Set.of("name", "hard", "racks");
    private static final Set<String> HOST =
            Set.of("name", "memory_mib", "reserved_mib", "enabled", "alive", "rack", "labels");
    private static final Set<String> VM = Set.of(
            "name",
            "memory_mib",
            "host",
            "migrating_to",
            "protection",
            "order",
            "start_delay_s",
            "allowed_hosts",
            "group",
            "requires",
            "labels");

    private final Inventory inventory;

    private JsonInventory(Inventory inventory) {
        this.inventory = inventory;
    }

    static PlannerPool read(String file, JsonValue document, Warnings cautions) {
        return new JsonInventory(new Inventory(file, cautions)).read(document);
    }

    private PlannerPool read(JsonValue document) {
        Map<String, JsonValue> top = document.object("the inventory");
        onlyKnown(top, TOP);
        for (JsonValue name : entries(top, "resources")) {
            String resource = Inventory.normal(name.name("the name of a resource"));
            if (!Inventory.mayBeResource(resource) || inventory.named(resource) != null) {
                throw name.mistake("a resource name that is unique, and is neither memory nor a setting");
            }
            inventory.resource(resource, name::mistake);
        }
        for (JsonValue group : entries(top, "groups")) {
            Map<String, JsonValue> fields = group.object("a group");
            boolean hard = fields.containsKey("hard") && fields.get("hard").flag("hard");
            String name = Inventory.normal(need(group, fields, "name").name("the name of a group"));
            onlyKnown(fields, GROUP);
            inventory.add(
                    new AntiAffinityGroup(
                            name,
                            hard,
                            fields.containsKey("racks") && fields.get("racks").flag("racks")),
                    group.line(),
                    group::mistake);
        }
        need(document, top, "hosts");
        for (JsonValue host : entries(top, "hosts")) {
            host(host);
        }
        if (!inventory.hasHosts()) {
            throw top.get("hosts").mistake("at least one host");
        }
        for (JsonValue vm : entries(top, "vms")) {
            vm(vm);
        }
        return inventory.build();
    }

    private static List<JsonValue> entries(Map<String, JsonValue> top, String name) {
        return top.containsKey(name) ? top.get(name).list(name) : List.of();
    }

    private static JsonValue need(JsonValue owner, Map<String, JsonValue> fields, String name) {
        JsonValue value = fields.get(name);
        if (value == null) {
            throw owner.mistake("a member \"" + name + "\" in this object");
        }
        return value;
    }

    private void onlyKnown(Map<String, JsonValue> fields, Set<String> known) {
        fields.forEach((name, value) -> {
            if (!known.contains(name)) {
                throw value.mistake("one of the members " + new TreeSet<>(known) + " and not \"" + name + "\""
                        + NearestWord.of(name, known)
                                .map(near -> "; write \"" + near + "\"")
                                .orElse(""));
            }
        });
    }

    private Set<String> withResources(Set<String> known) {
        Set<String> all = new HashSet<>(known);
        all.addAll(inventory.resources());
        return all;
    }

    private void host(JsonValue value) {
        Map<String, JsonValue> fields = value.object("a host");
        onlyKnown(fields, withResources(HOST));
        PlannerHost host = PlannerHost.of(
                Inventory.normal(need(value, fields, "name").name("the name of a host")),
                need(value, fields, "memory_mib").mib("memory_mib", RoundingMode.DOWN, 0));
        if (fields.containsKey("reserved_mib")) {
            host = host.reserving(fields.get("reserved_mib").mib("reserved_mib", RoundingMode.UP, 0));
        }
        if (fields.containsKey("enabled")) {
            host = host.enabled(fields.get("enabled").flag("enabled"));
        }
        if (fields.containsKey("rack") && !fields.get("rack").isNull()) {
            host = host.inRack(Inventory.normal(fields.get("rack").name("the name of a rack")));
        }
        host = host.withLabels(pairs(fields, "labels"));
        if (fields.containsKey("alive")) {
            host = host.alive(fields.get("alive").flag("alive"));
        }
        for (String resource : inventory.resources()) {
            if (fields.containsKey(resource)) {
                host = host.with(resource, fields.get(resource).number(resource, 0, Inventory.MAX_MIB));
            }
        }
        inventory.add(host, value.line(), value::mistake);
    }

    private static Map<String, String> pairs(Map<String, JsonValue> fields, String name) {
        JsonValue given = fields.get(name);
        if (given == null || given.isNull()) {
            return Map.of();
        }
        Map<String, String> pairs = new TreeMap<>();
        given.object(name).forEach((key, value) -> pairs.put(key, value.text("the value of a label")));
        return Requirements.of(pairs, given::mistake);
    }

    private void vm(JsonValue value) {
        Map<String, JsonValue> fields = value.object("a VM");
        onlyKnown(fields, withResources(VM));
        PlannerVm vm = PlannerVm.named(
                Inventory.normal(need(value, fields, "name").name("the name of a VM")),
                need(value, fields, "memory_mib").mib("memory_mib", RoundingMode.UP, 1));
        JsonValue host = fields.get("host");
        if (host != null && !host.isNull()) {
            vm = vm.on(inventory.host(host.text("the name of a host"), host::mistake));
        }
        JsonValue target = fields.get("migrating_to");
        if (target != null && !target.isNull()) {
            int index = inventory.host(target.text("the name of a host"), target::mistake);
            if (vm.host() < 0 || index == vm.host()) {
                throw target.mistake("a running VM, and a destination other than its current host");
            }
            vm = vm.migratingTo(index);
        }
        if (vm.host() < 0 && !fields.containsKey("protection")) {
            inventory.haltedWithoutProtection(vm.name());
        }
        inventory.add(rules(vm, fields), value.line(), value::mistake);
    }

    private PlannerVm rules(PlannerVm plain, Map<String, JsonValue> fields) {
        PlannerVm vm = plain.withLabels(pairs(fields, "requires"));
        JsonValue protection = fields.get("protection");
        if (protection != null) {
            vm = vm.with(Inventory.protection(protection.text("protection"), protection::mistake));
        }
        long delay = fields.containsKey("start_delay_s")
                ? fields.get("start_delay_s").number("start_delay_s", 0, 86_400)
                : 0;
        long order = fields.containsKey("order")
                ? fields.get("order").number("order", Integer.MIN_VALUE, Integer.MAX_VALUE)
                : 0;
        vm = vm.ordered((int) order, Duration.ofSeconds(delay));
        JsonValue allowed = fields.get("allowed_hosts");
        if (allowed != null && !allowed.isNull()) {
            List<String> names = new ArrayList<>();
            allowed.list("allowed_hosts").forEach(n -> names.add(n.text("the name of a host")));
            vm = vm.allowedOn(inventory.hostSet(names, allowed::mistake));
        }
        JsonValue group = fields.get("group");
        if (group != null && !group.isNull()) {
            vm = vm.inGroup(inventory.group(group.text("the name of a group"), group::mistake));
        }
        for (String resource : inventory.resources()) {
            if (fields.containsKey(resource)) {
                vm = vm.with(resource, fields.get(resource).number(resource, 0, Inventory.MAX_MIB));
            }
        }
        return vm;
    }
}
