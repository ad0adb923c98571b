package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DiskCounters;
import dev.liveset.io.libvirt.binding.DiskCounters.Requests;
import dev.liveset.io.libvirt.checks.DiskHealth.Heard;
import dev.liveset.recovery.VmSight.DiskError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Follows the I/O errors that guests get, from any type of disk. libvirt's event says when to look, and QEMU's counters
 * say whether the errors last. QEMU is asked only about a guest that has errors, and once about each guest when it
 * comes, or after events may have been lost. The public methods never block.
 *
 * <p>After a migration, QEMU counts from zero, and a guest that has given up on its disk causes no further error. So the
 * domain carries a mark of its lasting errors.
 */
public final class GuestErrors {
    static final long INTERVAL_NANOS = 2_000_000_000L;
    /** libvirtd logs each question that it refuses. */
    static final long RETRY_NANOS = 10_000_000_000L;

    /** An error can come before the first listing of its domain. */
    private static final long UNLISTED_NANOS = 60_000_000_000L;

    /** A QEMU that hangs keeps its question, and one of the connections that the pings of guest agents need too. */
    private static final int MOST_QUESTIONS = 3;

    /** The questions to QEMU, which may block. */
    public interface Qemu {
        /** Returns the counters of the disks whose loss is a reason for a restart, by their aliases. */
        Map<String, DiskCounters> counters(VmId vm) throws IOException, InterruptedException;

        /** See {@link DiskCounters#beginRead}. */
        void beginRead(VmId vm, DiskCounters disk) throws IOException, InterruptedException;

        /** Returns the lasting errors with which the domain is marked, by the aliases of its disks. */
        Map<String, String> mark(VmId vm) throws IOException, InterruptedException;

        /** Replaces the {@link #mark}, unless the domain is migrating. That migration has the old mark, so it is aborted. */
        void replaceMark(VmId vm, Map<String, String> errors) throws IOException, InterruptedException;
    }

    /** A guest that has had errors, or may have had some. */
    private static final class Guest {
        /** By QEMU's name for the image. */
        final Map<String, Heard> heard = new HashMap<>();
        /** By libvirt's name for the disk. */
        final Map<String, DiskHealth> disks = new HashMap<>();

        /** The domain's mark at the last question. */
        Map<String, String> mark = Map.of();

        boolean mayHaveMissedErrors;
        boolean wasPausedByError;
        boolean isBeingAsked;
        long dueNanos;

        Guest(long nowNanos) {
            dueNanos = nowNanos;
        }

        /** Errors count only from when the pool has the guest. */
        void awaitAdoption(long nowNanos) {
            heard.clear();
            disks.clear();
            mark = Map.of();
            mayHaveMissedErrors = true;
            dueNanos = nowNanos + RETRY_NANOS;
        }

        boolean isSuspect() {
            return mayHaveMissedErrors
                    || wasPausedByError
                    || !heard.isEmpty()
                    || !mark.isEmpty()
                    || disks.values().stream().anyMatch(DiskHealth::isFailing);
        }
    }

    private final Qemu source;
    private final Supplier<Optional<Predicate<VmId>>> poolVms;
    private final SettledErrors settled;
    private final Executor threads;
    private final LongSupplier clock;
    private final Map<VmId, Guest> guests = new HashMap<>();
    private Set<VmId> here = Set.of();
    private Set<VmId> running = Set.of();
    private long session;
    private int questions;

    /**
     * @param poolVms tells which VMs are the pool's; empty while that is unknown
     * @param root the root of libvirtd's file system
     */
    public GuestErrors(
            Qemu source, Supplier<Optional<Predicate<VmId>>> poolVms, Path root, Executor threads, LongSupplier clock) {
        this.poolVms = poolVms;
        this.source = source;
        this.threads = threads;
        this.clock = clock;
        settled = new SettledErrors(root.resolve("run/libvirt/liveset"));
    }

    /** Takes libvirt's event. */
    public synchronized void onError(VmId vm, String node, boolean isFull, long ageNanos) {
        Guest guest = guest(vm);
        boolean isFirst = guest.heard.put(node, new Heard(clock.getAsLong() - ageNanos, isFull)) == null;
        if (isFirst) {
            askDue(); // Only counters from before the guest's next request can show that request.
        }
    }

    /** Notes that QEMU holds a failed request back from the guest. A SCSI disk counts that failure all the same. */
    public synchronized void onPausedByError(VmId vm) {
        guest(vm).wasPausedByError = true;
    }

    /**
     * @param nowRunning those of the VMs that can make requests
     * @param eventSession changes whenever events may have been lost
     */
    public synchronized void onLook(Set<VmId> nowHere, Set<VmId> nowRunning, long eventSession) {
        for (VmId vm : List.copyOf(guests.keySet())) {
            boolean isOverdue = clock.getAsLong() - guests.get(vm).dueNanos >= UNLISTED_NANOS;
            if (!nowHere.contains(vm) && (here.contains(vm) || isOverdue)) {
                guests.remove(vm);
                settled.forget(vm);
            }
        }
        for (VmId vm : nowHere) {
            if (eventSession != session || !here.contains(vm)) {
                guest(vm).mayHaveMissedErrors = true;
            }
        }
        here = nowHere;
        running = nowRunning;
        session = eventSession;
        askDue();
    }

    /** Returns the lasting error of a guest. One that is paused cannot show that its disk works, so it has none. */
    public synchronized DiskError of(VmId vm) {
        Guest guest = guests.get(vm);
        if (guest == null || !running.contains(vm)) {
            return DiskError.NONE;
        }
        DiskError worst = DiskError.NONE;
        for (DiskHealth disk : guest.disks.values()) {
            DiskError error = disk.error(clock.getAsLong());
            if (error == DiskError.LOST || worst == DiskError.NONE) {
                worst = error;
            }
        }
        return worst;
    }

    /** Whether a running guest has an error that a migration would lose. That ends when the error passes or is marked. */
    public synchronized boolean hasUnmarkedError(VmId vm) {
        Guest guest = guests.get(vm);
        if (guest == null || !running.contains(vm)) {
            return false;
        }
        return guest.disks.entrySet().stream()
                .anyMatch(disk -> disk.getValue().isFailing() && !guest.mark.containsKey(disk.getKey()));
    }

    private Guest guest(VmId vm) {
        return guests.computeIfAbsent(vm, any -> new Guest(clock.getAsLong()));
    }

    private void askDue() {
        long nowNanos = clock.getAsLong();
        List<VmId> due = new ArrayList<>();
        guests.forEach((vm, guest) -> {
            if (guest.isSuspect() && !guest.isBeingAsked && nowNanos - guest.dueNanos >= 0 && running.contains(vm)) {
                due.add(vm);
            }
        });
        Optional<Predicate<VmId>> isInPool = due.isEmpty() ? Optional.empty() : poolVms.get();
        if (isInPool.isEmpty()) {
            return;
        }
        due.sort(Comparator.comparingLong(vm -> guests.get(vm).dueNanos - nowNanos));
        for (VmId vm : due) {
            if (!isInPool.get().test(vm)) {
                guests.get(vm).awaitAdoption(nowNanos);
            } else if (questions < MOST_QUESTIONS) {
                begin(vm, guests.get(vm));
            }
        }
    }

    private void begin(VmId vm, Guest guest) {
        questions++;
        guest.isBeingAsked = true;
        Map<String, Heard> heard = Map.copyOf(guest.heard);
        long askedSession = session;
        threads.execute(() -> {
            long pauseNanos = RETRY_NANOS;
            try {
                Map<String, DiskCounters> counters = source.counters(vm);
                Map<String, String> mark = source.mark(vm);
                Optional<Map<String, Requests>> stored = settled.read(vm);
                Map<String, Requests> after = judge(vm, guest, counters, heard, stored, mark, askedSession);
                pauseNanos = INTERVAL_NANOS;
                if (!stored.equals(Optional.of(after))) {
                    settled.write(vm, after);
                }
                for (String alias : wantingReads(guest)) {
                    source.beginRead(vm, counters.get(alias));
                }
                Map<String, String> lasting = lastingErrors(guest);
                if (!lasting.equals(mark)) {
                    source.replaceMark(vm, lasting);
                }
            } catch (IOException e) {
                // The last verdict stands until the next question.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                end(guest, pauseNanos);
            }
        });
    }

    /**
     * Returns the settled errors of the disks that have any.
     *
     * @param stored empty for a guest that is watched for the first time, after an upgrade or its protection
     */
    private synchronized Map<String, Requests> judge(
            VmId vm,
            Guest guest,
            Map<String, DiskCounters> counters,
            Map<String, Heard> heard,
            Optional<Map<String, Requests>> stored,
            Map<String, String> mark,
            long askedSession) {
        guest.mark = mark;
        heard.forEach(guest.heard::remove); // A later error stays for the next question.
        guest.mayHaveMissedErrors &= askedSession != session;
        guest.disks.keySet().retainAll(counters.keySet());
        Map<String, Requests> settledNow = new HashMap<>();
        Heard last = heard.values().stream()
                .max((one, other) -> Long.signum(one.nanos() - other.nanos()))
                .orElse(null);
        counters.forEach((alias, now) -> {
            boolean hasUnknownPast = stored.isEmpty() && !heard.containsKey(now.node());
            DiskHealth disk = guest.disks.get(alias);
            if (disk == null) {
                disk = hasUnknownPast
                        ? DiskHealth.atFirstSight(now, clock.getAsLong())
                        : new DiskHealth(stored.orElse(Map.of()).getOrDefault(alias, Requests.NONE));
                disk.inherit(mark.getOrDefault(alias, ""), now, clock.getAsLong());
                guest.disks.put(alias, disk);
            }
            // A block job puts a node of its own on top, which only the event names.
            Heard ofDisk = heard.getOrDefault(now.node(), disk.showsNewFailures(now) ? last : null);
            if (guest.wasPausedByError && ofDisk == null) {
                disk.ignoreNewFailures(now);
            }
            disk.onCounters(now, ofDisk, clock.getAsLong());
            if (!disk.settled().equals(Requests.NONE)) {
                settledNow.put(alias, disk.settled());
            }
        });
        guest.wasPausedByError &= !running.contains(vm);
        return settledNow;
    }

    private synchronized Map<String, String> lastingErrors(Guest guest) {
        Map<String, String> errors = new HashMap<>();
        guest.disks.forEach(
                (alias, disk) -> disk.lastingError(clock.getAsLong()).ifPresent(error -> errors.put(alias, error)));
        return errors;
    }

    private synchronized List<String> wantingReads(Guest guest) {
        return guest.disks.keySet().stream()
                .filter(alias -> guest.disks.get(alias).wantsRead(clock.getAsLong()))
                .toList();
    }

    private synchronized void end(Guest guest, long pauseNanos) {
        questions--;
        guest.isBeingAsked = false;
        guest.dueNanos = clock.getAsLong() + pauseNanos;
        askDue();
    }
}
