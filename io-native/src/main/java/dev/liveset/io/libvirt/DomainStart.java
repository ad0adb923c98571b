package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.LibvirtException.Outcome;
import dev.liveset.recovery.VmState;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts domains so that a start that has failed cannot succeed later. A hanging libvirtd may carry out a request much
 * later, when the VM runs on another host.
 *
 * <p>So the domain is created paused, which harms no disk, and is then told to run. If the start was given up, the
 * paused domain is destroyed as soon as it is seen.
 */
final class DomainStart {
    /**
     * A start that has waited longer than this for its first answer is not begun, because the pool has probably decided
     * anew.
     */
    private static final long OUT_OF_DATE_NANOS = 30_000_000_000L;

    /** The drivers that can create a paused domain. */
    private static final Set<String> PAUSING = Set.of("QEMU", "Xen");

    private final LibvirtLinks libvirtd;
    private final DomainFile files;
    private final DomainStop stop;
    private final Set<VmId> starting = ConcurrentHashMap.newKeySet();
    private final Set<VmId> givenUp = ConcurrentHashMap.newKeySet();

    DomainStart(LibvirtLinks libvirtd, DomainFile files, DomainStop stop) {
        this.libvirtd = libvirtd;
        this.files = files;
        this.stop = stop;
    }

    /** The VMs that are being started now. */
    Set<VmId> underWay() {
        return Set.copyOf(starting);
    }

    /** Whether this domain is what a start that was given up has left behind. */
    boolean isLeftover(VmId vm, DomainState state) {
        return givenUp.contains(vm) && !starting.contains(vm) && state.vmState(null) == VmState.PAUSED;
    }

    /** Destroys such a leftover. Returns false when that failed; the domain then stays paused. */
    boolean clear(VmId vm) throws InterruptedException {
        try {
            stop.atOnce(vm);
            givenUp.remove(vm);
            return true;
        } catch (LibvirtException e) {
            return false;
        }
    }

    void start(VmId vm) throws IOException, InterruptedException {
        starting.add(vm);
        try {
            long asked = System.nanoTime();
            DomainState found = libvirtd.insist(connection -> Domains.find(connection, vm));
            if (found != null && (found.isOver() || found.isPaused() && givenUp.contains(vm))) {
                stop.untilGone(vm);
            } else if (found != null) {
                return;
            }
            if (System.nanoTime() - asked > OUT_OF_DATE_NANOS) {
                throw new IOException("libvirtd has only now answered, too late for this start");
            }
            if (create(vm, files.read(vm))) {
                resume(vm);
            }
            givenUp.remove(vm);
        } finally {
            starting.remove(vm);
        }
    }

    /** Creates the domain, and returns whether it is paused and waits to be resumed. */
    private boolean create(VmId vm, String xml) throws LibvirtException, InterruptedException {
        try {
            return libvirtd.order(connection -> {
                boolean paused = PAUSING.contains(Libvirt.virConnectGetType(connection));
                long domain = Libvirt.virDomainCreateXML(connection, xml, paused ? Libvirt.START_PAUSED : 0);
                if (domain == 0) {
                    throw LibvirtException.last("libvirt did not start the VM");
                }
                Libvirt.virDomainFree(domain);
                return paused;
            });
        } catch (LibvirtException e) {
            if (e.outcome() == Outcome.UNKNOWN) {
                givenUp.add(vm);
                if (libvirtd.insist(connection -> Domains.find(connection, vm)) != null) {
                    stop.untilGone(vm);
                    givenUp.remove(vm);
                }
            } else if (e.outcome() == Outcome.REFUSED
                    && libvirtd.insist(connection -> Domains.find(connection, vm)) != null) {
                return false; // Another program has started the VM, or is moving it here.
            }
            throw e;
        }
    }

    private void resume(VmId vm) throws IOException, InterruptedException {
        String refusal = "libvirt did not let the VM run";
        try {
            if (!libvirtd.order(connection -> Domains.with(connection, vm, refusal, Libvirt::virDomainResume))) {
                throw new IOException("the VM ended as soon as it was started");
            }
        } catch (LibvirtException e) {
            DomainState found = libvirtd.insist(connection -> Domains.find(connection, vm));
            if (found == null || found.isPaused()) {
                stop.untilGone(vm);
                throw e;
            }
        }
    }
}
