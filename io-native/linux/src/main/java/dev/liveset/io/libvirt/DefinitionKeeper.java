package dev.liveset.io.libvirt;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.LibvirtException.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps the disks in the stored definition of one VM in sync with its running domain on this host.
 * It tracks only the domain whose run ID is in the {@link RunRecord}, so a second copy changes nothing.
 * Every call may block on the shared storage.
 */
final class DefinitionKeeper {
    /** The pool stops a second copy within seconds, so a domain that it has seen for this long is the only one. */
    static final long ADOPTION_NANOS = 30_000_000_000L;

    /** The domain on this host. */
    interface Domain {
        /** Returns the domain's XML including secrets; empty if the domain has stopped or is not fully on this host. */
        Optional<String> xml() throws IOException, InterruptedException;

        /** Writes the run ID into the domain's metadata. */
        void mark(String run) throws IOException, InterruptedException;
    }

    private final VmId vm;
    private final DomainFile files;
    private final FirmwareState firmware;
    private final Domain domain;
    private final LongSupplier watchedNanos;
    private final VmWarnings warnings;

    /** The first record of a run that this host has started or adopted, until that record is stored. */
    private RunRecord unstored;
    /** When the domain was first seen not to match the recorded run; null while it matches. */
    private Long unknownSinceNanos;
    /** The state of the domain and the files when they were last found in sync. */
    private List<Object> lastSynced = List.of();

    /** The recorded run, if the domain here was that run when last seen; otherwise empty. */
    private volatile String followedRun = "";

    private boolean isNewHere = true;
    private volatile boolean isBehind;

    /** {@code watchedNanos} is a clock that advances only while the agent is polling this host's VMs. */
    DefinitionKeeper(
            VmId vm,
            DomainFile files,
            FirmwareState firmware,
            Domain domain,
            LongSupplier watchedNanos,
            Consumer<String> warnings) {
        this.vm = vm;
        this.files = files;
        this.firmware = firmware;
        this.domain = domain;
        this.watchedNanos = watchedNanos;
        this.warnings = new VmWarnings(vm, warnings);
    }

    /** Returns the definition to start the VM from. Throws, naming the fix, if that start would lose data. */
    synchronized Xml definitionForStart() throws IOException {
        Xml definition = files.parse(vm);
        firmware.check(definition);
        Optional<RunRecord> record = files.record(vm);
        if (record.isPresent()) {
            // The previous host may have died between writing the record and writing the definition.
            definition =
                    store(definition, DiskMerge.merge(definition, record.get().unsettled()));
            StaleDisks.checkRecord(definition, record.get(), files.recordPath(vm));
            firmware.checkStamps(definition, record.get(), files.recordPath(vm));
        }
        StaleDisks.checkOverlays(definition, record, files.recordTime(vm));
        return definition;
    }

    /** Records that this host has created the domain from the definition. A failure here does not fail the start. */
    synchronized void onCreated(Xml definition) throws InterruptedException {
        try {
            Optional<String> xml = domain.xml();
            if (xml.isPresent()) {
                begin(definition, parse(xml.get()), readRecord());
            }
        } catch (IOException e) {
            warnBehind(e);
        }
        follow();
    }

    /** Whether the domain here is the real VM, and neither a second copy nor still arriving. */
    boolean isTheVm() {
        return !followedRun.isEmpty();
    }

    /** Whether the domain has disk changes that could not be stored. */
    boolean isBehind() {
        return isBehind;
    }

    /** Stores any changes to the domain's disks. A failure is reported as a warning, and the next call tries again. */
    synchronized void follow() throws InterruptedException {
        try {
            List<Object> versions = files.versions(vm);
            Optional<String> xml = domain.xml();
            if (xml.isPresent() && !lastSynced.equals(List.of(versions, xml.get())) && storeChanges()) {
                lastSynced = List.of(versions, xml.get());
            }
        } catch (LibvirtException e) {
            if (e.outcome() == Outcome.REFUSED) { // The agent's own queries report an unresponsive libvirtd.
                warnBehind(e);
            }
        } catch (IOException e) {
            warnBehind(e);
        }
    }

    private boolean storeChanges() throws IOException, InterruptedException {
        // Read the record before the domain, so that a domain that has just left cannot undo what its new host stored.
        Optional<RunRecord> stored = readRecord();
        Optional<String> xml = domain.xml();
        if (xml.isEmpty()) {
            return false;
        }
        Xml running = parse(xml.get());
        String run = Domains.runOf(running);
        RunRecord base;
        if (stored.isPresent() && stored.get().run().equals(run)) {
            base = stored.get();
        } else if (unstored != null && unstored.run().equals(run)) {
            base = unstored;
        } else if (mayAdopt(running, stored)) {
            base = adopt(running, stored);
        } else {
            followedRun = "";
            return false;
        }
        followedRun = base.run();
        unknownSinceNanos = null;
        RunRecord record = base.after(running);
        isBehind = !record.unsettled().disks().isEmpty();
        record = record.withStamps(firmware.stamp(running, record.stamps(), isNewHere));

        // Write the record first. If this host dies now, the next start completes the definition from it.
        storeRecord(stored, record);
        unstored = null;
        isNewHere = false;
        Xml definition = files.parse(vm);
        store(definition, DiskMerge.merge(definition, record));
        storeRecord(Optional.of(record), record.settled());
        isBehind = false;
        warnOfFirmware(running);
        return true;
    }

    /** Whether a domain without the recorded run ID is the real VM and not a second copy. */
    private boolean mayAdopt(Xml running, Optional<RunRecord> stored) {
        long nowNanos = watchedNanos.getAsLong();
        unknownSinceNanos = unknownSinceNanos == null ? Long.valueOf(nowNanos) : unknownSinceNanos;
        return stored.isEmpty()
                || stored.get().run().equals(followedRun) // A revert to a snapshot replaces the metadata.
                || stored.get().isContinuedBy(running)
                || nowNanos - unknownSinceNanos >= ADOPTION_NANOS;
    }

    /**
     * Adopts an unknown domain. We cannot tell its changes from edits meant for the next start, so the domain wins: it
     * has the data.
     */
    private RunRecord adopt(Xml running, Optional<RunRecord> stored) throws IOException, InterruptedException {
        Xml definition = files.parse(vm);
        RunRecord first = begin(definition, running, stored);
        if (!DiskMerge.merge(definition, first).text().equals(definition.text())) {
            warn("runs on other disks than its definition names. The definition now gets those; its former text is in "
                    + files.keepCopy(vm, definition));
        }
        return first;
    }

    private RunRecord begin(Xml definition, Xml running, Optional<RunRecord> former)
            throws IOException, InterruptedException {
        unstored = RunRecord.first(UUID.randomUUID().toString(), definition, running, former)
                .withStamps(former.map(RunRecord::stamps).orElse(Map.of()));
        isNewHere = true;
        domain.mark(unstored.run());
        return unstored;
    }

    private Optional<RunRecord> readRecord() throws IOException {
        try {
            return files.record(vm);
        } catch (DomainFile.DamagedRecordException e) {
            return Optional.empty(); // The running domain is authoritative, so the record is rebuilt.
        }
    }

    private void storeRecord(Optional<RunRecord> former, RunRecord record) throws IOException {
        Optional<String> formerText = former.map(RunRecord::text);
        if (!formerText.equals(Optional.of(record.text()))) {
            files.write(vm, record, () -> {
                if (!readRecord().map(RunRecord::text).equals(formerText)) {
                    throw new IOException("another host has written it meanwhile");
                }
            });
        }
    }

    private Xml store(Xml definition, Xml merged) throws IOException {
        if (!merged.text().equals(definition.text())) {
            files.replace(vm, definition, merged);
        }
        return merged;
    }

    private Xml parse(String xml) throws IOException {
        return Xml.parse("libvirt's description of the VM", xml);
    }

    private void warnOfFirmware(Xml running) {
        try {
            firmware.check(running);
        } catch (IOException e) {
            warn("runs, but would not be started again like this: " + e.getMessage());
        }
    }

    private void warnBehind(IOException e) {
        warn("may lose writes at a restart after a snapshot or another change of its disks: " + e.getMessage());
    }

    private void warn(String trouble) {
        warnings.accept(trouble);
    }
}
