package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.Disk;
import dev.liveset.io.libvirt.binding.DomainJobs;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Knows why libvirt or QEMU would refuse to migrate a running domain to any host. */
final class MoveObstacles {
    /** What QEMU may be unable to migrate. A question marks the domain as tainted, so no other domain is asked. */
    private static final Pattern FOR_QEMU = Pattern.compile("<hostdev (?![^>]*type='usb')|<filesystem |<launchSecurity "
            + "|<qemu:commandline|accel3d='yes'|(type|bus)='(hostdev|vhostuser|vdpa|nvme|vmdk|vdi|vhdx|vpc|qcow|fat)'");

    private static final Pattern FOR_LIBVIRT = Pattern.compile("<tpm[ >]|<shmem |<transient|name='invtsc'");

    /** A guest can add or remove a blocker without a sign, as by mounting a shared folder. */
    private static final long ANSWER_NANOS = 600_000_000_000L;

    private static final long REFUSAL_NANOS = 3_600_000_000_000L;
    private static final long QEMU_PATIENCE_SECONDS = 2;

    /** What was learned about one run of a domain with these devices. */
    private record Fact<T>(T value, List<String> devices, long untilNanos) {
        boolean holdsFor(Xml running) {
            return System.nanoTime() - untilNanos < 0 && devices.equals(devicesOf(running));
        }
    }

    private final LibvirtHost host;
    private final DomainJobs jobs;
    private final StrandedMedia media;
    private final Map<VmId, Fact<FutureTask<String>>> questions = new ConcurrentHashMap<>();
    private final Map<VmId, Fact<String>> refusals = new ConcurrentHashMap<>();

    MoveObstacles(LibvirtHost host, DomainJobs jobs) {
        this.host = host;
        this.jobs = jobs;
        media = new StrandedMedia(host);
    }

    /** Returns false if the domain with this status file has no obstacle, which saves parsing the file. */
    boolean mayHaveOne(VmId vm, String status) throws IOException {
        return FOR_QEMU.matcher(status).find()
                || FOR_LIBVIRT.matcher(status).find()
                || StrandedMedia.mayBeIn(status)
                || refusals.containsKey(vm)
                || !host.copies.ownDisks(vm).isEmpty();
    }

    /**
     * Returns the obstacle; empty for none.
     *
     * @param hasJob whether QEMU is busy, so that only its last answer counts
     */
    String of(VmId vm, Xml running, boolean hasJob) throws IOException, InterruptedException {
        Optional<String> device =
                HostDevices.unmovable(running, host.paths.root().resolve("sys"));
        if (device.isPresent()) {
            return "it uses " + device.get() + " of its host";
        } else if (TpmEmulator.obstacle(host, running).isPresent()) {
            return "its host's libvirt or swtpm cannot migrate its TPM safely";
        }
        String found = libvirtsRule(vm, running);
        if (found.isEmpty()) {
            found = media.of(vm, running);
        }
        if (found.isEmpty() && FOR_QEMU.matcher(running.text()).find()) {
            found = qemusBlocker(vm, running, hasJob);
        }
        Fact<String> refusal = refusals.computeIfPresent(vm, (id, last) -> last.holdsFor(running) ? last : null);
        return found.isEmpty() && refusal != null ? refusal.value : found;
    }

    /** Whether QEMU has yet to answer. */
    boolean isAsking(VmId vm) {
        Fact<FutureTask<String>> question = questions.get(vm);
        return question != null && !question.value.isDone();
    }

    private String libvirtsRule(VmId vm, Xml running) throws IOException {
        List<String> local = host.copies.ownDisks(vm);
        for (Disk disk : Disk.of(running)) {
            if (disk.isTransient()) {
                return "its disk " + disk.target() + " is transient";
            } else if (disk.keepsWrites()
                    && local.contains(disk.xml().child("source").attribute("file"))
                    && !host.paths.declaresSharedFileSystems()) {
                return "its disk " + disk.target() + " is a local file";
            }
        }
        if (running.child("devices").all("shmem").stream()
                .anyMatch(memory -> !memory.attribute("role").equals("master"))) {
            return "it has a shmem device without role='master'";
        }
        boolean hasInvariantTsc = running.child("cpu").all("feature").stream()
                .anyMatch(feature -> feature.attribute("name").equals("invtsc")
                        && List.of("require", "force").contains(feature.attribute("policy")));
        boolean hasFrequency = running.child("clock").all("timer").stream()
                .anyMatch(timer -> !timer.attribute("frequency").isEmpty());
        return hasInvariantTsc && !hasFrequency ? "its CPU has invtsc, and its TSC has no fixed frequency" : "";
    }

    /** Asks on another thread, because a QEMU whose storage hangs may never answer. */
    private String qemusBlocker(VmId vm, Xml running, boolean hasJob) throws InterruptedException {
        Fact<FutureTask<String>> question = questions.get(vm);
        long patience = 0;
        if (!hasJob && !isAsking(vm) && (question == null || !question.holdsFor(running))) {
            question = fact(new FutureTask<>(() -> jobs.migrationBlocker(vm)), running, ANSWER_NANOS);
            questions.put(vm, question);
            DaemonThreads.start("libvirt-move-check", question.value);
            patience = QEMU_PATIENCE_SECONDS;
        }
        try {
            String blocker = question == null ? "" : question.value.get(patience, TimeUnit.SECONDS);
            return blocker.isEmpty() ? "" : "QEMU reports: " + blocker;
        } catch (ExecutionException | TimeoutException e) {
            return "";
        }
    }

    /** Forgets all that a migration is about to find out anew. */
    void forget(VmId vm) {
        refusals.remove(vm);
        questions.computeIfPresent(vm, (id, question) -> question.value.isDone() ? null : question);
    }

    void onRefused(VmId vm, Xml running, String why) {
        refusals.put(vm, fact("libvirt has refused: " + why, running, REFUSAL_NANOS));
    }

    private static <T> Fact<T> fact(T value, Xml running, long lifeNanos) {
        return new Fact<>(value, devicesOf(running), System.nanoTime() + lifeNanos);
    }

    /** Names the run, its devices and its images, alike for libvirt's XML and for its status file. */
    private static List<String> devicesOf(Xml running) {
        return running.child("devices").children().stream()
                .map(device -> running.attribute("id") + " "
                        + device.child("alias").attribute("name") + " "
                        + (device.name().equals("disk") ? Disk.imageOf(device) : device.name()))
                .toList();
    }
}
