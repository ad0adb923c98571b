package dev.liveset.sim.pairs;

import dev.liveset.VmId;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which machines and VMs should be running, as far as the operator can know from the pool's answers. */
final class Wishes {
    /** Why a host need not be in the pool. */
    enum Absence {
        SWITCHED_OFF,
        NO_POWER,
        SHUTTING_DOWN,
        /** It has left for a shutdown, but the answer was lost, so nobody switches it off. */
        LEFT,
        MAINTENANCE,
        /** Until the host is resumed or its machine dies. */
        SUSPENDED,
        REMOVED
    }

    private final Map<SimHost, Set<Absence>> absences = new HashMap<>();
    private final Map<VmId, Boolean> vms = new LinkedHashMap<>();
    private final Set<VmId> released = new HashSet<>();
    private final List<VmId> allowedStops = new ArrayList<>();
    private boolean isPoolOff;

    /** Begins with all hosts, and the VMs that are running now. */
    Wishes(SimPool pool) {
        for (SimHost host : pool.hosts()) {
            absences.put(host, EnumSet.noneOf(Absence.class));
            host.hypervisor().running().forEach(instance -> vms.put(instance.vm(), true));
        }
    }

    boolean wants(SimHost host) {
        return absences.get(host).isEmpty();
    }

    boolean is(SimHost host, Absence why) {
        return absences.get(host).contains(why);
    }

    void set(SimHost host, Absence why, boolean holds) {
        boolean hadPower = hasPower(host);
        if (holds) {
            absences.get(host).add(why);
        } else {
            absences.get(host).remove(why);
        }
        if (hadPower && !hasPower(host)) {
            host.powerOff();
        } else if (!hadPower && hasPower(host)) {
            host.powerOn();
        }
    }

    boolean hasPower(SimHost host) {
        return !is(host, Absence.SWITCHED_OFF) && !is(host, Absence.NO_POWER);
    }

    /** Returns the repair. */
    Runnable cutPower(SimHost host) {
        set(host, Absence.NO_POWER, true);
        return () -> set(host, Absence.NO_POWER, false);
    }

    List<VmId> allVms() {
        return List.copyOf(vms.keySet());
    }

    /** Whether the pool must restart the VM. */
    boolean wants(VmId vm) {
        return keeps(vm) && !isReleased(vm);
    }

    /** Whether the pool must leave the VM running. */
    boolean keeps(VmId vm) {
        return !isPoolOff && vms.getOrDefault(vm, false);
    }

    boolean isReleased(VmId vm) {
        return released.contains(vm);
    }

    void setReleased(VmId vm, boolean holds) {
        if (holds) {
            released.add(vm);
        } else {
            released.remove(vm);
        }
    }

    void allowStop(VmId vm) {
        allowedStops.add(vm);
    }

    /** Uses up one of the stops that the operator has asked for, and returns whether there was one. */
    boolean takeAllowedStop(VmId vm) {
        return allowedStops.remove(vm);
    }

    void set(VmId vm, boolean runs) {
        vms.put(vm, runs);
    }

    boolean isPoolOff() {
        return isPoolOff;
    }

    void setPoolOff(boolean off) {
        isPoolOff = off;
    }
}
