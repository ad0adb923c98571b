package dev.liveset.sim.years;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import java.io.IOException;
import java.util.Collection;
import java.util.Set;

/** The kit's hypervisor, for guests that can have a host device or a locked disk. */
record SiteHypervisor(Hypervisor machine, Site site, Set<Guest> locked) implements Hypervisor {
    static final String LOCK_ERROR = "Failed to get \"write\" lock";

    @Override
    public Set<VmId> running() throws Exception {
        return machine.running();
    }

    @Override
    public Collection<VmSight> look() throws Exception {
        return machine.look();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        Guest guest = site.guest(vm.vm().uuid());
        if (locked.contains(guest)) {
            site.set(guest, Moment.Harm.DISK_LOCKED);
            throw VmNotStartedException.diskLocked(LOCK_ERROR);
        }
        site.now();
        machine.start(vm, permit);
        site.onBoot(guest);
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        site.now();
        machine.stop(vm, permit);
        site.now();
    }

    @Override
    public boolean movesRunningVms() {
        return true;
    }

    @Override
    public void move(VmMove order) throws IOException {
        if (site.guest(order.vm().vm().uuid()).kind() == Guest.Kind.DEVICE) {
            throw new IOException("it has a host device");
        }
        site.now();
    }
}
