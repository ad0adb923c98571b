package dev.liveset.failover.targets;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.search.Room;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Which VMs take room on which host, while moves are tried out. A migrating VM takes room on both of its hosts. */
public final class Occupancy {
    private final PlannerPool pool;
    private final int[] hosts;
    private final Room room;
    private final List<Set<Integer>> vms = new ArrayList<>();

    public Occupancy(PlannerPool pool) {
        this.pool = pool;
        hosts = new int[pool.vmCount()];
        room = new Room(pool);
        for (int host = 0; host < pool.hostCount(); host++) {
            vms.add(new LinkedHashSet<>());
        }
        for (int vm = 0; vm < hosts.length; vm++) {
            hosts[vm] = pool.vm(vm).host();
            if (hosts[vm] != PlannerVm.NO_HOST) {
                vms.get(hosts[vm]).add(vm);
            }
            if (pool.vm(vm).incomingHost() != PlannerVm.NO_HOST) {
                vms.get(pool.vm(vm).incomingHost()).add(vm);
            }
        }
    }

    /** Whether that is another host, which takes the VM, has room for it, and has no VM that it must stay apart from. */
    public boolean canMove(int vm, int to) {
        PlannerVm moving = pool.vm(vm);
        return hosts[vm] != to
                && pool.host(to).enabled()
                && (moving.allowedHosts() == null || moving.allowedHosts().get(to))
                && fits(vm, to);
    }

    /** Whether the host has room for the VM, and has no VM that it must stay apart from. */
    public boolean fits(int vm, int to) {
        return room.fits(pool.vm(vm), to) && !meetsItsGroup(vm, to);
    }

    private boolean meetsItsGroup(int vm, int to) {
        int group = pool.vm(vm).group();
        String rack = group != PlannerVm.NO_GROUP && pool.groups().get(group).racks()
                ? pool.host(to).rack()
                : "";
        for (int host = 0; group != PlannerVm.NO_GROUP && host < pool.hostCount(); host++) {
            boolean isNear = host == to
                    || !rack.isEmpty()
                            && pool.host(host).alive()
                            && rack.equals(pool.host(host).rack());
            if (isNear && vms.get(host).stream().anyMatch(other -> areKeptApart(vm, other))) {
                return true;
            }
        }
        return false;
    }

    boolean areKeptApart(int vm, int other) {
        int group = pool.vm(vm).group();
        return vm != other
                && group != PlannerVm.NO_GROUP
                && group == pool.vm(other).group()
                && pool.groups().get(group).hard();
    }

    /** Takes the room for a move that begins. */
    public void reserve(int vm, int to) {
        room.take(pool.vm(vm), to);
        vms.get(to).add(vm);
    }

    Homecoming.Move move(int vm, int to) {
        room.release(pool.vm(vm), hosts[vm]);
        vms.get(hosts[vm]).remove(vm);
        reserve(vm, to);
        hosts[vm] = to;
        return new Homecoming.Move(vm, to);
    }

    int hostOf(int vm) {
        return hosts[vm];
    }

    Set<Integer> vmsOn(int host) {
        return vms.get(host);
    }
}
