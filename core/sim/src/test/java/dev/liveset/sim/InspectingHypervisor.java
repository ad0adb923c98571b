package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** The hypervisor of a host of the test kit, which says beforehand what it would refuse. */
record InspectingHypervisor(TestHost host, Troubles troubles) implements Hypervisor {
    /** What is wrong in the pool. An empty text means nothing. */
    interface Troubles {
        VmMobility mobility(VmRecord vm);

        /** No check finds this beforehand. */
        String againstArrivals(int host);

        String againstStarts(int host);

        default String againstListings(int host) {
            return "";
        }

        default boolean hasLiveMigration() {
            return true;
        }
    }

    private int index() {
        return host.pool().hosts().indexOf(host);
    }

    private static void refuse(String why) throws IOException {
        if (!why.isEmpty()) {
            throw new IOException(why);
        }
    }

    @Override
    public Set<VmId> running() throws Exception {
        return host.hypervisor().running();
    }

    @Override
    public Collection<VmSight> look() throws IOException {
        refuse(troubles.againstListings(index()));
        return host.pool().world().host(index()).hypervisor().sights();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        refuse(troubles.againstStarts(index()));
        host.hypervisor().start(vm, permit);
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        host.hypervisor().stop(vm, permit);
    }

    @Override
    public Optional<VmDefinition> inspect(VmRecord vm) {
        return Optional.of(new VmDefinition("", 0, troubles.againstStarts(index())));
    }

    @Override
    public Optional<VmMobility> inspectMove(VmRecord vm) {
        return Optional.of(troubles.mobility(vm));
    }

    @Override
    public boolean movesRunningVms() {
        return troubles.hasLiveMigration();
    }

    @Override
    public void move(VmMove order) throws IOException {
        VmMobility mobility = troubles.mobility(order.vm());
        if (!mobility.busyWith().isEmpty()) {
            throw new VmBusyException(mobility.busyWith());
        }
        int to = order.vm().move().host();
        refuse(mobility.obstacle());
        refuse(troubles.againstArrivals(to));
        refuse(troubles.againstStarts(to));
    }
}
