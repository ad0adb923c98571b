package dev.liveset.tools.lab;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** The lab's script for libvirt guests. Each step starts from the state that the previous step left. */
final class LibvirtScript implements AutoCloseable {
    static final List<Integer> STEPS = List.of(1, 2, 3, 4, 5, 6, 7, 8);

    private static final long MEMORY_MIB = 16;
    private static final double JOIN_SECONDS = 60;
    private static final double START_SECONDS = 30;
    private static final double ELSEWHERE_SECONDS = 25;
    private static final double MOVE_SECONDS = 30;
    private static final double WATCH_SECONDS = 5;

    /**
     * A VM of the lab.
     *
     * @param id its domain's UUID
     * @param disk on which its guest counts
     */
    private record Guest(VmId id, String name, GuestDisk disk) {}

    private final Lab lab;
    private final LibvirtMachines machines;
    private final LabReport report;
    private final Set<Integer> steps;
    private final int guestsOnFirst;
    private final int handMoves;
    private final List<Guest> guests = new ArrayList<>();

    LibvirtScript(
            Lab lab, LibvirtMachines machines, LabReport report, Set<Integer> steps, int guestsOnFirst, int handMoves) {
        this.guestsOnFirst = guestsOnFirst;
        this.handMoves = handMoves;
        this.lab = lab;
        this.machines = machines;
        this.report = report;
        this.steps = steps;
    }

    void run() throws LabFailure, IOException, InterruptedException {
        prepare();
        if (steps.contains(1)) {
            powerCut("1 Power cut", guests.get(0));
        }
        if (steps.contains(2)) {
            cable("2 Network", guests.get(1), Machine::network);
        }
        if (steps.contains(3)) {
            moveByThePool(guests.get(2));
        }
        if (steps.contains(4)) {
            moveBehindItsBack(guests.get(2));
        }
        if (steps.contains(5)) {
            autostart(guests.get(0));
        }
        if (steps.contains(6)) {
            pause(guests.get(1));
        }
        if (steps.contains(7)) {
            halt(guests.get(1));
        }
        if (steps.contains(8)) {
            cable("8 Storage", guests.get(0), (machine, in) -> machine.storage(in ? "PLUGGED" : "HANGS"));
        }
        if (handMoves > 0) {
            moveAtRandom();
        }
    }

    private void prepare() throws LabFailure, IOException {
        report.heading("0 A pool of " + lab.machines().size() + " hosts with libvirt");
        long since = System.nanoTime();
        for (Machine machine : lab.machines()) {
            machine.plugIn();
        }
        lab.await("all hosts are online", JOIN_SECONDS, since, lab::whole);
        lab.await("there is a master", 10, System.nanoTime(), () -> lab.master() != null);
        lab.order("ha", "enabled", true);
        since = System.nanoTime();
        for (Machine machine : lab.machines()) {
            start("vm" + (machine.index + 1), machine);
        }
        for (int more = 1; more < guestsOnFirst; more++) {
            start("vm" + (lab.machines().size() + more), lab.machine(0));
        }
        lab.await(
                "every guest writes to its disk",
                START_SECONDS,
                since,
                () -> guests.stream().allMatch(guest -> counts(guest, 0)));
    }

    private void start(String name, Machine on) throws LabFailure, IOException {
        VmId id = new VmId(0x4c69_7665_7365_4002L, 0x8000_0000_0000_0001L + guests.size());
        GuestDisk disk = new GuestDisk(lab.files().disks().resolve(name));
        guests.add(new Guest(id, name, disk));
        Files.writeString(machines.definition(id), CountingGuest.definition(id, name, disk.socket()));
        lab.order("define", "vm", id, "name", name, "memory", MEMORY_MIB, "protected", true);
        lab.order("start", "vm", id, "host", on.index);
    }

    private void powerCut(String heading, Guest guest) throws LabFailure, IOException {
        report.heading(heading);
        Machine victim = where(guest);
        Map<Guest, Integer> formers = new LinkedHashMap<>();
        for (Guest each : guests) {
            if (where(each) == victim) {
                formers.put(each, each.disk.instance());
            }
        }
        long since = System.nanoTime();
        report.did("cutting the power of " + victim.name + ", where " + names(formers.keySet()) + " run");
        victim.pullPlug();
        for (Map.Entry<Guest, Integer> former : formers.entrySet()) {
            awaitElsewhere(former.getKey(), victim, former.getValue(), since);
        }
        since = System.nanoTime();
        report.did("restoring the power of " + victim.name);
        victim.plugIn();
        lab.await("all hosts are online again", JOIN_SECONDS, since, lab::whole);
    }

    private void cable(String which, Guest guest, BiConsumer<Machine, Boolean> plug) throws LabFailure {
        report.heading(which + " cable");
        Machine victim = where(guest);
        int former = guest.disk.instance();
        long since = System.nanoTime();
        report.did("pulling the cable of " + victim.name + ", where " + guest.name + " runs");
        plug.accept(victim, false);
        awaitElsewhere(guest, victim, former, since);
        since = System.nanoTime();
        report.did("plugging it in again");
        plug.accept(victim, true);
        lab.await("all hosts are online again", JOIN_SECONDS, since, lab::whole);
    }

    private void moveByThePool(Guest guest) throws LabFailure {
        report.heading("3 The pool moves a VM while it runs");
        Machine to = other(where(guest));
        int instance = guest.disk.instance();
        long since = System.nanoTime();
        report.did("moving " + guest.name + " to " + to.name);
        lab.order("move", "vm", guest.id, "host", to.index);
        awaitArrived(guest, to, instance, since);
    }

    private void moveBehindItsBack(Guest guest) throws LabFailure, IOException, InterruptedException {
        report.heading("4 virsh moves a VM behind the pool's back");
        Machine from = where(guest);
        Machine to = other(from);
        int instance = guest.disk.instance();
        long since = System.nanoTime();
        report.did("virsh migrate " + guest.name + " from " + from.name + " to " + to.name);
        migrate(guest, from, to);
        awaitArrived(guest, to, instance, since);
    }

    private void autostart(Guest guest) throws LabFailure, IOException, InterruptedException {
        report.heading("5 Autostart, then a power cut");
        Machine host = where(guest);
        report.did("virsh define and virsh autostart " + guest.name + " on " + host.name);
        machines.virsh(host.name, "define", machines.definition(guest.id).toString());
        machines.virsh(host.name, "autostart", guest.name);
        long since = System.nanoTime();
        lab.await("its host has turned autostart off", 10, since, () -> !machines.isAutostarted(host.name, guest.name));
        powerCut("5 A power cut after that", guest);
        report.check(guest.name + " did not start on " + host.name + " too", watch(guest, guest.disk.instance()));
    }

    private void pause(Guest guest) throws LabFailure, IOException, InterruptedException {
        report.heading("6 Pause");
        Machine host = where(guest);
        int instance = guest.disk.instance();
        report.did("virsh suspend " + guest.name + " on " + host.name);
        machines.virsh(host.name, "suspend", guest.name);
        int count = guest.disk.count();
        boolean still = lab.stays(
                guest.name + " stays paused and is not restarted",
                WATCH_SECONDS,
                () -> guest.disk.count() <= count + 1 && guest.disk.instance() == instance);
        report.check(guest.name + " stayed paused and was not restarted", still);
        long since = System.nanoTime();
        report.did("virsh resume " + guest.name);
        machines.virsh(host.name, "resume", guest.name);
        lab.await(guest.name + " keeps running", 5, since, () -> guest.disk.count() > count + 1);
        report.check("it is the same instance", guest.disk.instance() == instance);
    }

    private void halt(Guest guest) throws LabFailure, IOException {
        report.heading("7 The guest switches itself off");
        int former = guest.disk.instance();
        long since = System.nanoTime();
        guest.disk.halt();
        lab.await(guest.name + " is restarted automatically", START_SECONDS, since, () -> counts(guest, former));
    }

    private static String names(Set<Guest> some) {
        return some.stream().map(Guest::name).collect(Collectors.joining(", "));
    }

    /** Half of the moves begin before the pool can have noticed the one before. */
    private void moveAtRandom() throws LabFailure, IOException, InterruptedException {
        report.heading("9 virsh moves random guests " + handMoves + " times");
        Random random = new Random(handMoves);
        Map<Guest, Integer> instances = new LinkedHashMap<>();
        Map<Guest, Machine> homes = new LinkedHashMap<>();
        for (Guest guest : guests) {
            instances.put(guest, guest.disk.instance());
            homes.put(guest, where(guest));
        }
        for (int move = 0; move < handMoves; move++) {
            Guest guest = guests.get(random.nextInt(guests.size()));
            Machine from = homes.get(guest);
            Machine to =
                    lab.machine((from.index + 1 + random.nextInt(lab.machines().size() - 1))
                            % lab.machines().size());
            migrate(guest, from, to);
            homes.put(guest, to);
            if (random.nextBoolean()) {
                lab.await(
                        guest.name + " runs on " + to.name + ", as the pool says",
                        MOVE_SECONDS,
                        System.nanoTime(),
                        () -> where(guest) == to);
            }
        }
        for (Guest guest : guests) {
            report.check(guest.name + " was never rebooted, nor started twice", watch(guest, instances.get(guest)));
        }
    }

    private void migrate(Guest guest, Machine from, Machine to) throws IOException, InterruptedException {
        machines.virsh(
                from.name,
                "migrate",
                "--live",
                "--p2p",
                guest.name,
                machines.uri(to.name),
                "--migrateuri",
                machines.memoryUri(to.name));
    }

    /** Whether no two instances of a guest ever ran at the same time, as their disks tell. */
    void checkDisks() {
        report.heading("The disks");
        for (Guest guest : guests) {
            report.check(
                    guest.name + " counted to " + guest.disk.count() + ", and never ran twice at once",
                    !guest.disk.ranTwice());
        }
    }

    private void awaitElsewhere(Guest guest, Machine victim, int former, long since) throws LabFailure {
        lab.await(
                guest.name + " is running again on another host",
                ELSEWHERE_SECONDS,
                since,
                () -> counts(guest, former) && where(guest) != victim);
        report.did(guest.name + " runs on " + where(guest).name);
    }

    /** Waits until the guest runs on that machine and nowhere else, without a reboot. */
    private void awaitArrived(Guest guest, Machine to, int instance, long since) throws LabFailure {
        lab.await(
                guest.name + " runs on " + to.name + ", as the pool says",
                MOVE_SECONDS,
                since,
                () -> where(guest) == to && machines.runs(to.name, guest.name));
        report.check(guest.name + " was neither rebooted nor started again", watch(guest, instance));
    }

    /** Whether this instance continues counting, alone. */
    private boolean watch(Guest guest, int instance) {
        int count = guest.disk.count();
        return lab.stays(
                        "the same instance of " + guest.name + " keeps running",
                        WATCH_SECONDS,
                        () -> guest.disk.instance() == instance && !guest.disk.ranTwice())
                && guest.disk.count() > count;
    }

    /** Whether an instance other than the given one is counting. */
    private static boolean counts(Guest guest, int former) {
        return guest.disk.instance() != former && guest.disk.instance() != 0;
    }

    /** The machine to which the master has assigned the VM, or null. */
    private Machine where(Guest guest) {
        Machine master = lab.master();
        String vms = master == null ? "" : master.status().text("vms");
        for (String vm : vms.split(";", -1)) {
            String[] fields = vm.split(",", -1);
            if (fields[0].equals(guest.id.toString()) && !fields[2].equals("-1")) {
                return lab.machine(Integer.parseInt(fields[2]));
            }
        }
        return null;
    }

    private Machine other(Machine machine) {
        return lab.machine((machine.index + 1) % lab.machines().size());
    }

    @Override
    public void close() {
        guests.forEach(guest -> guest.disk.close());
    }
}
