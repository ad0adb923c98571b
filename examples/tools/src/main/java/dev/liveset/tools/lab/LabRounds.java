package dev.liveset.tools.lab;

import dev.liveset.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Runs rounds of random commands and faults. After each round, all hosts must rejoin and every VM must be in the state
 * last requested. At the end, the VM disks show whether any VM ever ran twice.
 */
final class LabRounds {
    private static final int VMS = 6;
    private static final long MEMORY_MIB = 64;
    /** A host that has reset itself five times within an hour stays out. */
    private static final int MOST_RESETS = 4;

    private static final double START_SECONDS = 60;
    private static final double ORDER_SECONDS = 40;
    private static final double FENCE_SECONDS = 30;
    /** Enough time on a busy machine for a host to be removed, reset and rejoin, and for its VMs to restart. */
    private static final double HEAL_SECONDS = 120;

    private final Lab lab;
    private final LabReport report;
    private final String storageOut;
    private final int rounds;
    private final Random random;
    private final boolean[] toRun = new boolean[VMS];

    /** @param storageOut what happens to I/O while the storage cable is unplugged */
    LabRounds(Lab lab, LabReport report, String storageOut, int rounds, long seed) {
        this.lab = lab;
        this.report = report;
        this.storageOut = storageOut;
        this.rounds = rounds;
        random = new Random(seed);
    }

    private static VmId id(int vm) {
        return new VmId(0x4c69_7665_7365_4002L, vm + 1);
    }

    private Path file(int vm, String ending) {
        return lab.files().disks().resolve(id(vm) + ending);
    }

    private boolean runs(int vm) {
        return !Lab.whereRuns(new VmDisk(file(vm, ".disk"))).isEmpty();
    }

    void run() throws LabFailure, IOException {
        report.heading("0 A pool of " + lab.machines().size() + " hosts and " + VMS + " VMs");
        long since = System.nanoTime();
        for (Machine machine : lab.machines()) {
            machine.plugIn();
        }
        lab.await("all hosts are online", START_SECONDS, since, lab::whole);
        order("ha", "enabled", true);
        for (int vm = 0; vm < VMS; vm++) {
            order("define", "vm", id(vm), "name", "vm" + vm, "memory", MEMORY_MIB, "protected", true);
            order("start", "vm", id(vm), "host", vm % lab.machines().size());
            toRun[vm] = true;
        }
        settle();
        for (int round = 1; round <= rounds; round++) {
            report.heading(round + " of " + rounds);
            act(random.nextInt(VMS), lab.machine(random.nextInt(lab.machines().size())));
            settle();
        }
    }

    private void act(int vm, Machine machine) throws LabFailure, IOException {
        switch (random.nextInt(10)) {
            case 0 -> powerPlug(machine);
            case 1 -> cutOff(machine, "storage", () -> machine.storage(storageOut), () -> machine.storage("PLUGGED"));
            case 2 -> cutOff(machine, "network", () -> machine.network(false), () -> machine.network(true));
            case 3 -> {
                report.did("switching vm" + vm + " off inside");
                if (toRun[vm]) {
                    Files.writeString(file(vm, ".halt"), "");
                }
            }
            case 4 -> {
                report.did("moving vm" + vm + " to " + machine.name + " without waiting");
                int asked = random.nextInt(lab.machines().size());
                lab.machine(asked).send(Message.of("move", "id", "unread", "vm", id(vm), "host", machine.index));
                powerPlug(lab.machine(random.nextInt(lab.machines().size())));
            }
            case 5, 6 -> {
                report.did("moving vm" + vm + " to " + machine.name);
                if (toRun[vm]) {
                    order("move", "vm", id(vm), "host", machine.index);
                }
            }
            default -> {
                report.did((toRun[vm] ? "shutting vm" : "starting vm") + vm + (toRun[vm] ? " down" : ""));
                if (toRun[vm]) {
                    order("shutdown", "vm", id(vm));
                } else {
                    order("start", "vm", id(vm), "host", machine.index);
                }
                toRun[vm] = !toRun[vm];
            }
        }
    }

    private void powerPlug(Machine machine) throws IOException {
        report.did("pulling the power plug of " + machine.name);
        machine.pullPlug();
        boolean unused = lab.stays(machine.name + " has no power", random.nextInt(12), () -> true);
        machine.plugIn();
    }

    private void cutOff(Machine machine, String cable, Runnable pull, Runnable plug) throws LabFailure, IOException {
        if (machine.resets() >= MOST_RESETS) {
            powerPlug(machine);
            return;
        }
        report.did("pulling the " + cable + " cable of " + machine.name);
        int before = machine.resets();
        long since = System.nanoTime();
        pull.run();
        lab.await(
                machine.name + " fences itself",
                FENCE_SECONDS,
                since,
                () -> !machine.alive() || machine.resets() > before);
        plug.run();
    }

    /** Sends a command to any host, and retries while the pool is busy. */
    private void order(String verb, Object... fields) throws LabFailure {
        long since = System.nanoTime();
        String last = "nobody answered";
        while (System.nanoTime() - since < ORDER_SECONDS * 1e9) {
            Machine asked = lab.machine(random.nextInt(lab.machines().size()));
            Message answer = asked.online() ? lab.ask(asked, verb, fields) : null;
            if (answer != null && answer.text("status").equals("DONE")) {
                return;
            }
            last = answer == null ? last : answer.text("sentence");
            Lab.look();
        }
        report.missed("the command '" + verb + "' is done", ORDER_SECONDS, ORDER_SECONDS);
        throw new LabFailure("The command '" + verb + "' failed: " + last);
    }

    private void settle() throws LabFailure {
        long since = System.nanoTime();
        try {
            lab.await("all hosts are online", HEAL_SECONDS, since, lab::whole);
        } catch (LabFailure e) {
            lab.machines()
                    .forEach(machine -> report.did(machine.name + (machine.alive() ? " is running" : " is not running")
                            + "; its last reason for not joining was: '" + machine.lastFailure() + "'"));
            throw e;
        }
        lab.await("every VM is in the requested state", HEAL_SECONDS, since, () -> {
            for (int vm = 0; vm < VMS; vm++) {
                if (runs(vm) != toRun[vm]) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Checks the VM disks. Call it after the lab has stopped. */
    void checkDisks() throws IOException {
        report.heading("disks of the VMs");
        long instances = 0;
        List<String> overlaps = new ArrayList<>();
        for (int vm = 0; vm < VMS; vm++) {
            if (Files.exists(file(vm, ".disk"))) {
                VmDisk disk = new VmDisk(file(vm, ".disk"));
                instances += disk.instances();
                overlaps.addAll(disk.overlaps());
            }
        }
        overlaps.forEach(report::did);
        report.check(
                String.format(Locale.ROOT, "of %d instances of %d VMs, no two of one VM ran at once", instances, VMS),
                instances > 0 && overlaps.isEmpty());
    }
}
