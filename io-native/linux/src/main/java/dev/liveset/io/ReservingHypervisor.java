package dev.liveset.io;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.io.ReservationReport.Status;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Wraps a {@link Hypervisor} and adds I/O fencing with disk reservations. Before a VM starts on this host, the VM's
 * disks are set to reject writes from all other hosts of the pool. After the VM has stopped, this host gives up its own
 * write access.
 *
 * <pre>{@code
 * Hypervisor reserving = new ReservingHypervisor(hypervisor, pool, thisHost,
 *         vm -> List.of(KernelReservation.of(diskOf(vm))), report -> log.info(report.evidence()));
 * Member.builder().vms(reserving, memoryMib) // the other settings stay the same
 * }</pre>
 *
 * <p>Use this class on all hosts of the pool or on none, and only for disks to which a single VM writes. The VM must
 * write through its host's kernel devices, and must not make reservations itself.
 *
 * <p>A disk without reservation support never prevents a start. A disk with reservation support prevents a start in two
 * cases. In the first, this host cannot register its key, so the VM would be unable to write. In the second, a host
 * outside the pool holds the reservation, so the disk would have two writers.
 *
 * <p><b>Live migration:</b> the destination learns of a migration only when the VM arrives. The source therefore lets
 * all hosts write to the disks until the destination calls {@link #start} or the migration fails. If an external tool
 * migrates the VM, the destination gets write access at the first {@link #look} that sees the VM arriving. If the
 * migration completes before any {@code look} has seen it, the VM cannot write to its disks.
 */
@NullMarked
public final class ReservingHypervisor extends ForwardingHypervisor {
    private final List<HostConfig> hosts;
    private final HostId self;
    private final long key;
    private final Function<VmId, List<DiskReservation>> disks;
    private final Consumer<ReservationReport> news;
    private volatile Set<VmId> arriving = Set.of();

    /**
     * Creates a hypervisor that adds disk reservations to the given one, so that other hosts cannot write to the disks
     * of a VM that runs on this host.
     *
     * @param hypervisor the hypervisor that starts and stops the VMs
     * @param pool the pool, whose hosts must be the only users of the disks; create a new instance after adding a host
     * @param self this host
     * @param disks returns the disks of a VM
     * @param news receives the response of each disk, on the thread that called the hypervisor
     */
    public ReservingHypervisor(
            Hypervisor hypervisor,
            PoolConfig pool,
            HostId self,
            Function<VmId, List<DiskReservation>> disks,
            Consumer<ReservationReport> news) {
        super(hypervisor);
        this.hosts = pool.hosts();
        this.self = self;
        this.key = DiskReservation.keyOf(self);
        this.disks = disks;
        this.news = news;
    }

    @Override
    public Collection<VmSight> look() throws Exception {
        Collection<VmSight> sights = super.look();
        Set<VmId> now = new HashSet<>();
        for (VmSight sight : sights) {
            if (sight.state() == VmState.ARRIVING && now.add(sight.vm()) && !arriving.contains(sight.vm())) {
                forEach(sight.vm(), disk -> news.accept(disk.register(key)));
            }
        }
        arriving = now;
        return sights;
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        try {
            disks.apply(vm.vm()).forEach(this::takeOver);
        } catch (RuntimeException e) {
            if (!mayRun(vm.vm())) {
                throw new VmNotStartedException(e.getMessage(), e);
            }
            reportFailure(vm.vm(), e);
        }
        super.start(vm, permit);
    }

    /**
     * Whether the VM may already be running here, as a migrated VM is before its start call. Throwing from that call
     * would claim that the VM is not running, and the pool would start it elsewhere.
     */
    private boolean mayRun(VmId vm) throws InterruptedException {
        try {
            return running().contains(vm);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            return true;
        }
    }

    /** Returns whether the disk supports reservations. Throws if the VM must not start here. */
    private boolean takeOver(DiskReservation disk) {
        ReservationReport registered = disk.register(key);
        if (registered.status() == Status.UNSUPPORTED) {
            news.accept(registered);
            return false;
        }
        if (registered.status() != Status.DONE) {
            throw new IllegalStateException("the VM could not write to its disk: " + registered.evidence());
        }
        for (HostConfig host : hosts) {
            if (!host.id().equals(self)) {
                ReservationReport preempted = disk.preempt(key, DiskReservation.keyOf(host.id()));
                reportUnlessConflict(
                        new ReservationReport(preempted.status(), "host " + host.name() + ": " + preempted.evidence()));
            }
        }
        ReservationReport reserved = disk.reserve(key);
        if (reserved.status() == Status.CONFLICT) {
            throw new IllegalStateException("a host outside of the pool holds the VM's disk: " + reserved.evidence());
        }
        news.accept(reserved);
        return true;
    }

    @Override
    protected void afterStop(VmId vm) {
        forEach(vm, disk -> reportUnlessConflict(disk.unregister(key)));
    }

    @Override
    public void move(VmMove order) throws Exception {
        VmId vm = order.vm().vm();
        try {
            disks.apply(vm).forEach(this::open);
            super.move(order);
        } catch (Exception e) {
            forEach(vm, this::takeOver);
            throw e;
        }
    }

    /**
     * Makes the disk accept writes from all hosts. Only the holder of the reservation can do that, and the holder may
     * still be the VM's previous host, so this host takes the reservation first.
     */
    private void open(DiskReservation disk) {
        if (takeOver(disk)) {
            ReservationReport returned = disk.unregister(key);
            if (returned.status() != Status.DONE) {
                throw new IllegalStateException(
                        "the disk's reservation could not be released, so the VM's next host could not write to it: "
                                + returned.evidence());
            }
        }
    }

    /** Applies {@code call} to each disk of the VM. A failure must not change the result of the wrapped call. */
    private void forEach(VmId vm, Consumer<DiskReservation> call) {
        try {
            disks.apply(vm).forEach(call);
        } catch (RuntimeException e) {
            reportFailure(vm, e);
        }
    }

    /** Reports every result except a conflict, which is normal: most hosts have no key on most disks. */
    private void reportUnlessConflict(ReservationReport report) {
        if (report.status() != Status.CONFLICT) {
            news.accept(report);
        }
    }

    private void reportFailure(VmId vm, RuntimeException why) {
        news.accept(new ReservationReport(Status.FAILED, "the disks of VM " + vm + ": " + why.getMessage()));
    }
}
