package dev.liveset.member.client;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.failover.search.LabelMap;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.member.control.Line;
import dev.liveset.member.support.Lazy;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.member.view.SeenVm;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.settings.UpdateNote;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The text form of a view: a line for the pool, and one for each host, VM and problem. */
public final class ViewText {
    private static final int NOWHERE = -1;
    private static final long ALL_HOSTS = -1L;

    private ViewText() {}

    static List<Line> write(PoolView taken) {
        SeenPool view = (SeenPool) taken;
        List<Line> lines = new ArrayList<>();
        SeenPool.Facts pool = view.facts();
        lines.add(Line.of("pool")
                .with("name", pool.name())
                .with("observer", pool.observer())
                .with("time", pool.timeMillis())
                .unless("", "stale", pool.whyStale())
                .flag("online", pool.isOnline())
                .flag("statefile", pool.hasStatefileAccess())
                .flag("vm-states", pool.knowsVmStates())
                .flag("liveset-only", pool.isLivesetOnly())
                .flag("ha", pool.haEnabled())
                .flag("off", pool.isOff())
                .unless("", "statefile-at", pool.statefile())
                .with("tolerate", pool.failuresToTolerate())
                .unless(UpdateNote.NONE.text(), "update", pool.update().text())
                .unless(-1, "tolerated", view.failuresTolerated().orElse(-1))
                .with("tolerates-rack", view.toleratesRackLoss().orElse(null))
                .with("rack-loss", view.explainRackLoss().orElse(null))
                .pairs("setting", view.explanations().settings())
                .build());
        view.seenHosts().forEach(host -> lines.add(write(host.facts())));
        for (SeenVm vm : view.seenVms()) {
            lines.add(write(vm));
            vm.whyNotRunning().ifPresent(why -> lines.add(ValueText.of("why", why)));
            vm.whyNotMoved().ifPresent(why -> lines.add(ValueText.of("why-not-moved", why)));
        }
        view.problems().forEach(problem -> lines.add(ValueText.of("problem", problem)));
        return lines;
    }

    private static Line write(SeenHost.Facts host) {
        return Line.of("host")
                .with("id", host.config().id().value())
                .with("slot", host.index())
                .with("name", host.config().name())
                .all(
                        "address",
                        host.config().addresses().stream().map(ValueText::of).toList())
                .with("state", host.state())
                .flag("live", host.isLive())
                .flag("master", host.isMaster())
                .flag("taken-out", host.isTakenOut())
                .flag("maintenance", host.isInMaintenance())
                .flag("cordoned", host.isCordoned())
                .flag("degraded", host.isDegraded())
                .with("armed", host.armed())
                .unless("", "rack", host.rack())
                .pairs("setting", host.settings())
                .unless(-1L, "memory", host.memoryMib())
                .unless(-1, "heartbeat-age", host.heartbeatAgeMillis())
                .unless(-1, "statefile-age", host.statefileAgeMillis())
                .all("other-guest", host.otherGuests())
                .pairs("failed-move", host.failedMoves())
                .build();
    }

    private static SeenHost.Facts host(Line line) {
        int slot = line.integer("slot", NOWHERE);
        if (slot < 0 || slot >= HostSet.MAX_HOSTS) {
            throw new IllegalArgumentException("a host's slot is from 0 to 63");
        }
        List<InetSocketAddress> addresses =
                line.all("address").stream().map(ValueText::address).toList();
        return new SeenHost.Facts(
                slot,
                new HostConfig(new HostId(line.required("id")), line.text("name"), addresses),
                line.constant("state", HostView.State.class, HostView.State.UNKNOWN),
                line.flag("live"),
                line.flag("master"),
                line.flag("taken-out"),
                line.flag("maintenance"),
                line.flag("cordoned"),
                line.flag("degraded"),
                line.has("armed") ? line.flag("armed") : null,
                line.text("rack"),
                line.pairs("setting"),
                line.number("memory", -1),
                line.integer("heartbeat-age", -1),
                line.integer("statefile-age", -1),
                line.all("other-guest").stream().map(UUID::fromString).toList(),
                line.pairs("failed-move"));
    }

    private static Line write(SeenVm vm) {
        VmRecord record = vm.record();
        return Line.of("vm")
                .with("id", vm.id())
                .with("name", vm.name())
                .with("state", vm.state())
                .with("memory", vm.reservedMemoryMib())
                .with("protection", vm.protection())
                .flag("run", vm.shouldRun())
                .unless(NOWHERE, "host", vm.hostIndex())
                .unless(NOWHERE, "assigned", PoolPicture.assignedHost(record))
                .unless(0, "order", vm.order())
                .unless(0, "delay", record.startDelayMillis())
                .unless(ALL_HOSTS, "allowed", record.allowedHosts())
                .unless(0, "group", vm.group())
                .flag("always-apart", vm.isAlwaysApart())
                .flag("stays-down", vm.staysDown())
                .unless("", "attributes", record.attributes().text())
                .all("label", pairs(record.attributes().labels()))
                .all("requires", pairs(record.attributes().requires()))
                .all("resource", pairs(record.attributes().resources()))
                .with("not-covered", vm.whyNotCovered().orElse(null))
                .build();
    }

    private static SeenVm vm(SeenPool view, int index, Line line) {
        VmRecord record = new VmRecord(
                VmId.of(line.id("id")),
                line.text("name"),
                line.number("memory", 0),
                line.constant("protection", VmRecord.Protection.class, VmRecord.Protection.UNPROTECTED),
                line.integer("order", 0),
                line.integer("delay", 0),
                line.number("allowed", ALL_HOSTS),
                line.integer("group", 0),
                line.flag("always-apart"),
                line.flag("run"),
                null,
                null,
                line.flag("stays-down"),
                VmRecord.Hold.NONE,
                attributes(line));
        VmView.State state = line.constant("state", VmView.State.class, VmView.State.UNKNOWN);
        return new SeenVm(view, index, record, state, line.integer("host", NOWHERE), line.integer("assigned", NOWHERE));
    }

    /** Leaves out a value that only a later release allows. */
    private static Attributes attributes(Line line) {
        String text = line.text("attributes");
        Attributes read = new Attributes(
                text.isEmpty()
                        ? ""
                        : Stream.of(text.split(" ", -1))
                                .filter(ViewText::isValid)
                                .collect(Collectors.joining(" ")),
                stored(line.all("label")),
                stored(line.all("requires")),
                stored(line.all("resource")));
        return read.isEmpty() ? Attributes.NONE : read;
    }

    private static List<String> pairs(String stored) {
        return stored.isEmpty() ? List.of() : List.of(stored.split(LabelMap.SEPARATOR, -1));
    }

    private static String stored(List<String> pairs) {
        return String.join(LabelMap.SEPARATOR, pairs);
    }

    private static boolean isValid(String pair) {
        try {
            return !new Attributes(pair).isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** @param unmovable asks the host which of a host's VMs have no other place */
    public static PoolView read(List<Line> lines, Function<UUID, Set<UUID>> unmovable) {
        Line pool = ValueText.only("pool", lines)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("it has no pool"));
        List<SeenHost.Facts> hosts = new ArrayList<>();
        List<Line> vms = new ArrayList<>();
        Map<Integer, Problem> whys = new HashMap<>();
        Map<Integer, Problem> unmoved = new HashMap<>();
        List<Problem> problems = new ArrayList<>();
        for (Line line : lines) {
            switch (line.kind()) {
                case "host" -> hosts.add(host(line));
                case "vm" -> vms.add(line);
                case "why" -> whys.put(vms.size() - 1, ValueText.problem(line));
                case "why-not-moved" -> unmoved.put(vms.size() - 1, ValueText.problem(line));
                case "problem" -> problems.add(ValueText.problem(line));
                default -> {}
            }
        }
        SeenPool.Facts facts = new SeenPool.Facts(
                pool.text("name"),
                pool.id("observer"),
                pool.number("time", 0),
                pool.text("stale"),
                pool.flag("online"),
                pool.flag("statefile"),
                pool.flag("vm-states"),
                pool.flag("liveset-only"),
                pool.flag("ha"),
                pool.flag("off"),
                pool.integer("tolerate", 0),
                UpdateNote.parse(pool.text("update")).orElse(UpdateNote.NONE),
                pool.text("statefile-at"));
        Received explanations = new Received(
                new Lazy<>(() -> config(facts.name(), hosts)),
                pool.pairs("setting"),
                pool.integer("tolerated", -1),
                List.copyOf(problems),
                pool.optional("tolerates-rack").map(Boolean::valueOf),
                pool.optional("rack-loss"),
                whys,
                unmoved,
                vms.stream().map(line -> line.optional("not-covered")).toList(),
                unmovable);
        return new SeenPool(
                facts,
                hosts,
                view -> IntStream.range(0, vms.size())
                        .mapToObj(index -> vm(view, index, vms.get(index)))
                        .toList(),
                explanations);
    }

    /** Only the hosts in it mean anything. */
    private static PoolConfig config(String name, List<SeenHost.Facts> hosts) {
        List<HostConfig> slots = new ArrayList<>();
        for (int slot = 0; slot < HostSet.MAX_HOSTS; slot++) {
            slots.add(new HostConfig(HostId.of(new UUID(-1, (long) slot << Integer.SIZE)), "", List.of()).vacated());
        }
        hosts.forEach(host -> slots.set(host.index(), host.config()));
        Generation any = Generation.parse(new UUID(0, 1).toString());
        return new PoolConfig(name, any, slots, TimingPresets.balanced(), PoolConfig.Mode.STRICT).withSlots(slots);
    }

    private record Received(
            Lazy<PoolConfig> slots,
            Map<String, String> settings,
            int failuresTolerated,
            List<Problem> problems,
            Optional<Boolean> toleratesRackLoss,
            Optional<String> explainRackLoss,
            Map<Integer, Problem> whys,
            Map<Integer, Problem> unmoved,
            List<Optional<String>> uncovered,
            Function<UUID, Set<UUID>> stuck)
            implements SeenPool.Explanations {

        @Override
        public PoolConfig config() {
            return slots.get();
        }

        @Override
        public Optional<Problem> whyNotRunning(SeenVm vm) {
            return Optional.ofNullable(whys.get(vm.index()));
        }

        @Override
        public Optional<Problem> whyNotMoved(SeenVm vm) {
            return Optional.ofNullable(unmoved.get(vm.index()));
        }

        @Override
        public Optional<String> whyNotCovered(SeenVm vm) {
            return uncovered.get(vm.index());
        }

        @Override
        public Set<UUID> unmovable(SeenHost host) {
            return stuck.apply(host.id());
        }
    }
}
