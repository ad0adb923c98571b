package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.HomeRecord.Saved;
import dev.liveset.io.libvirt.LibvirtException.Outcome;
import dev.liveset.io.libvirt.LocalDomain.View;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies the rule by which the pool and libvirt share a VM: it is a persistent domain on exactly one host, its
 * <i>home</i>, which is the host that ran it last. The home mirrors the domain to the shared directory. A new home
 * builds the domain from there, and every other host removes its own. Every call may block on the shared storage.
 */
final class DomainHome {
    /** A domain that has vanished from its home may have migrated. Its new host gets this long to become the home. */
    private static final long ABSENCE_NANOS = 5_000_000_000L;
    /** A poll compares only the names of snapshots, so their contents are compared this often. */
    private static final long REFRESH_NANOS = 15_000_000_000L;
    /** A poll takes several calls, so a command of another tool can make a single one fail. */
    private static final int FAILED_POLLS_TO_WARN = 3;

    /** What this host is to the VM. */
    enum Role {
        /** The host has no domain of the VM. */
        NONE,
        /** The host has a domain that is arriving or is a second copy, or the role is about to change. */
        UNSETTLED,
        HOME
    }

    private final VmId vm;
    private final LibvirtHost host;
    private final DomainFile files;
    private final LocalDomain domain;
    private final SavedMemory memory;
    private final VmWarnings warnings;

    private Role role = Role.UNSETTLED;
    /** The domain and the files when the home last mirrored them. */
    private List<Object> lastSynced = List.of();

    private long syncedNanos;
    private Long absentSinceNanos;
    private int failedPolls;
    /** The definition that this host gave libvirt last, which is therefore nobody's edit. */
    private volatile String ownDefinition = "";
    /** Whether a start or a migration is changing the domain, so that a poll must leave it alone. */
    private volatile boolean isHeld;

    DomainHome(VmId vm, LibvirtHost host, Consumer<String> receiver) {
        this.vm = vm;
        this.host = host;
        files = host.files;
        domain = new LocalDomain(host.libvirtd, vm);
        warnings = new VmWarnings(vm, receiver);
        memory = new SavedMemory(vm, files, host.paths, warnings);
    }

    /**
     * Applies the rule if anything has changed. After a failure the next poll tries again, and warns if it lasts.
     *
     * @param isTheVm whether a domain that runs here is known to be the real VM
     */
    synchronized Role poll(boolean isTheVm) throws InterruptedException {
        if (isHeld) {
            return Role.UNSETTLED;
        }
        try {
            List<Object> now = List.of(files.versions(vm), domain.view());
            if (role != Role.HOME || !now.equals(lastSynced) || System.nanoTime() - syncedNanos > REFRESH_NANOS) {
                sync(isTheVm);
                lastSynced = now;
                syncedNanos = System.nanoTime();
            }
            failedPolls = 0;
        } catch (IOException e) {
            role = Role.UNSETTLED;
            // The agent's own queries report an unresponsive libvirtd.
            boolean isPassing = e instanceof DomainFile.ConflictException
                    || e instanceof LibvirtException call && (call.outcome() != Outcome.REFUSED || call.isNoDomain());
            if (!isPassing && !files.isAbsent(vm) && ++failedPolls >= FAILED_POLLS_TO_WARN) {
                warnings.accept(
                        "may lose its latest edits and snapshots when it starts on another host: " + e.getMessage());
            }
        }
        return role;
    }

    private void sync(boolean isTheVm) throws IOException, InterruptedException {
        // The record comes first, so that a domain that has just left cannot take the VM back from its new home.
        HomeRecord record = files.home(vm);
        Optional<View> view = domain.view();
        boolean isHome = record.host().equals(host.id());
        boolean isActive = view.filter(View::isActive).isPresent();
        if (view.isPresent()) {
            warnings.nameIt(view.get().name());
            stopAutostart(view.get());
        }
        role = Role.UNSETTLED;
        if (isWhole(record, view)) {
            mirror(record, view.orElseThrow());
        } else if (isHome && !(isActive && record.domain().isEmpty())) {
            restoreIfUndefined(record, view);
            return;
        } else if (isActive ? isTheVm : view.isPresent() && record.host().isEmpty()) {
            moveIn(record, view);
        } else if (!isActive) {
            moveOut(record, view);
        }
        absentSinceNanos = null;
    }

    /** Whether this host is the home, and its libvirt has everything. */
    private boolean isWhole(HomeRecord record, Optional<View> view) throws IOException, InterruptedException {
        return record.host().equals(host.id())
                && !record.domain().isEmpty()
                && view.filter(View::isDefined).isPresent();
    }

    private void stopAutostart(View view) throws IOException, InterruptedException {
        if (view.autostarts()) {
            domain.autostart(false);
            warnings.always("is started by the pool, so its autostart was turned off");
        }
    }

    private void restoreIfUndefined(HomeRecord record, Optional<View> view) throws IOException, InterruptedException {
        absentSinceNanos = absentSinceNanos == null ? Long.valueOf(System.nanoTime()) : absentSinceNanos;
        if (System.nanoTime() - absentSinceNanos >= ABSENCE_NANOS) {
            moveIn(record, view);
            absentSinceNanos = null;
            warnings.always("belongs to the pool, so it was defined again. To take it out, unprotect it first");
        }
    }

    /** Stores what has changed in libvirt, and then passes on to libvirt what has changed in the file. */
    private void mirror(HomeRecord record, View view) throws IOException, InterruptedException {
        Xml file = files.parse(vm);

        Xml merged = DefinitionMerge.merge(Xml.parse("the last definition", record.domain()), view.xml(), file);
        if (!merged.text().equals(file.text())) {
            files.replace(vm, file, merged);
        }
        boolean isFileEdited = !HomeRecord.digest(file.text()).equals(record.fileDigest())
                && !merged.text().strip().equals(view.text());
        String digest = HomeRecord.digest(merged.text());
        Saved saved = memory.note(view, record.saved());
        if (memory.isOutdated(saved)) {
            domain.discardSavedMemory();
            warnings.always("has run since its memory was saved, so that memory was discarded");
        }
        HomeRecord stored = record.at(host.id(), view.text(), isFileEdited ? "" : digest, domain.points())
                .withState(saved, view.runningMib(), view.autostarts());
        files.write(vm, record, stored);
        memory.copy(saved, view.name());
        if (!view.isActive()
                && !view.isSaved()
                && !merged.child("name").content().equals(view.name())) {
            HomeRecord released = release(stored);
            domain.undefine(view);
            moveIn(released, Optional.empty());
        } else if (isFileEdited) {
            ownDefinition = domain.define(merged, Optional.of(view));
            files.write(vm, stored, stored.at(host.id(), ownDefinition, digest, stored.points()));
        }
        role = Role.HOME;
    }

    /** Records that libvirt is about to lose the points, so that their absence is not mirrored. */
    private HomeRecord release(HomeRecord record) throws IOException {
        return markIncomplete(record, record.host());
    }

    private HomeRecord markIncomplete(HomeRecord record, String home) throws IOException {
        HomeRecord incomplete = record.at(home, "", "", record.points());
        files.write(vm, record, incomplete);
        return incomplete;
    }

    /** Makes this host the home. Points that only its libvirt has are kept. */
    private void moveIn(HomeRecord record, Optional<View> view) throws IOException, InterruptedException {
        if (view.filter(View::isSaved).isPresent()) {
            if (!view.get().isActive()) {
                throw new IOException("this host has saved memory that may be older than the VM's disks; resume it with"
                        + " 'virsh start', or discard it with 'virsh managedsave-remove'");
            }
            domain.discardSavedMemory();
        }
        Xml file = files.parse(vm);
        if (view.filter(View::isDefined).isPresent()) {
            keepUnknownDefinition(record, view.get());
        }
        // The former home may still be writing the record. Such a conflict must come before libvirt is changed.
        boolean hasArrived = view.filter(View::isActive).isPresent()
                && !record.host().isEmpty()
                && !record.host().equals(host.id());
        HomeRecord stored = hasArrived ? markIncomplete(record, host.id()) : record;
        ownDefinition = domain.define(file, view);
        addPoints(record.points());
        files.write(
                vm,
                stored,
                record.at(host.id(), ownDefinition, HomeRecord.digest(file.text()), domain.points())
                        .withState(Saved.NONE, view.map(View::runningMib).orElse(0L), false));
        Files.deleteIfExists(files.savePath(vm));
        role = Role.HOME;
    }

    /** A point that libvirt refuses must not keep the VM from having a home. */
    private void addPoints(List<RestorePoint> points) throws IOException, InterruptedException {
        List<String> present = domain.points().stream().map(RestorePoint::key).toList();
        for (RestorePoint point : points) {
            try {
                if (!present.contains(point.key())) {
                    domain.add(point);
                }
            } catch (LibvirtException e) {
                if (e.outcome() != Outcome.REFUSED) {
                    throw e;
                }
                warnings.accept("is incomplete on this host: " + e.getMessage() + ". Its description is in "
                        + files.keepPoints(vm, points));
            }
        }
    }

    private void moveOut(HomeRecord record, Optional<View> view) throws IOException, InterruptedException {
        if (view.isPresent()) {
            keepUnknownDefinition(record, view.get());
            if (!view.get().points().stream().map(RestorePoint::key).allMatch(record::knows)) {
                warnings.always("had snapshots or checkpoints here that its host " + record.hostName()
                        + " lacks. Their descriptions are now in " + files.keepPoints(vm, domain.points()));
            }
            domain.undefine(view.get());
        }
        role = Role.NONE;
    }

    private void keepUnknownDefinition(HomeRecord record, View view) throws IOException {
        if (!isKnown(record, view) && !view.text().equals(files.parse(vm).text().strip())) {
            warnings.accept("had a definition on this host that differs from the pool's, and is now in "
                    + files.keepCopy(vm, view.xml()) + ". Edit a VM on the host that ran it last");
        }
    }

    private boolean isKnown(HomeRecord record, View view) {
        return record.knows(view.text()) || view.text().equals(ownDefinition);
    }

    /** Stores the last edits, or clears away an outdated domain. Polls then pause until {@link #resume}. */
    synchronized void holdForStart() throws IOException, InterruptedException {
        isHeld = true;
        Optional<View> view = domain.view();
        HomeRecord record = files.home(vm);
        try {
            sync(false);
        } catch (IOException e) {
            // A directory that cannot be written does not prevent a start that loses nothing.
            if (view.filter(found -> found.isSaved() || !isKnown(record, found)).isPresent()) {
                throw e;
            }
        }
        if (record.host().equals(host.id()) && view.isEmpty()) {
            release(record); // The start defines the domain without its points.
        }
    }

    /** Gives libvirt the memory that another host has saved, if there is any. */
    synchronized void offerSavedMemory(Xml definition) throws IOException, InterruptedException {
        String name = definition.child("name").content();
        memory.unlink(name);
        if (resumesCopy(definition)) {
            memory.link(name);
        }
    }

    /** Whether a start here resumes memory that another host has saved. Throws if it would lose that memory. */
    boolean resumesCopy(Xml definition) throws IOException, InterruptedException {
        HomeRecord record = files.home(vm);
        return record.saved().exists() && !record.host().equals(host.id()) && memory.isResumable(record, definition);
    }

    void onDefined(String definition) {
        ownDefinition = definition;
    }

    /**
     * libvirt migrates no domain that has snapshots, so this takes them from it. Polls then pause until {@link #resume}.
     * Whichever host runs the VM afterwards defines the snapshots again.
     */
    void holdForMigration() throws IOException, InterruptedException {
        if (domain.view().stream()
                .flatMap(view -> view.points().stream())
                .noneMatch(point -> point.kind() == RestorePoint.Kind.SNAPSHOT)) {
            return; // Without touching the storage, which may hang.
        }
        synchronized (this) {
            isHeld = true;
            makeWhole();
            release(files.home(vm));
            role = Role.UNSETTLED;
            domain.forgetPoints();
        }
    }

    void resume() {
        isHeld = false;
    }

    private void makeWhole() throws IOException, InterruptedException {
        HomeRecord record = files.home(vm);
        Optional<View> view = domain.view();
        if (isWhole(record, view)) {
            mirror(record, view.orElseThrow());
        } else {
            moveIn(record, view);
        }
    }

    /** Makes this host the first home of a domain, whatever files an earlier time in the pool has left. */
    synchronized void share() throws IOException, InterruptedException {
        View view = domain.view().orElseThrow(() -> new IOException("libvirt on this host has no such domain"));
        String text = view.text() + "\n";
        files.retire(vm);
        files.create(vm, text);
        files.write(
                vm,
                HomeRecord.NONE,
                HomeRecord.NONE
                        .at(host.id(), view.isDefined() ? view.text() : "", HomeRecord.digest(text), domain.points())
                        .withState(memory.note(view, Saved.NONE), view.runningMib(), view.autostarts()));
    }

    /** Like {@link #unshare}, for a VM that left the pool earlier. Its shared files may be outdated by now. */
    synchronized void forget() throws IOException, InterruptedException {
        HomeRecord record = files.home(vm);
        if (record.host().isEmpty()) {
            unshare();
        } else if (domain.view().filter(View::isDefined).isEmpty()) {
            throw new IOException("it is not defined on this host, and may have moved since it left the pool");
        } else {
            retire(record.autostart() && record.host().equals(host.id()));
        }
    }

    /** Leaves the whole domain to this host's libvirt, and retires the shared files. */
    synchronized void unshare() throws IOException, InterruptedException {
        HomeRecord record = files.home(vm);
        // Without a record, the file may be what an earlier release left when the VM was removed.
        if (!record.host().isEmpty() || domain.view().filter(View::isDefined).isEmpty()) {
            if (resumesCopy(files.parse(vm))) {
                throw new IOException("its memory was saved on " + record.hostName() + "; start the VM first");
            }
            makeWhole();
        }
        retire(record.autostart());
    }

    private void retire(boolean autostart) throws IOException, InterruptedException {
        files.retire(vm);
        if (domain.view().filter(View::isActive).isPresent()) {
            domain.unmark();
        }
        if (autostart) {
            domain.autostart(true);
        }
    }
}
