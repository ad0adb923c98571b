package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DomainJobs;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Finds out beforehand what keeps a running VM from migrating. The pool asks every few seconds, so the answer comes from
 * libvirt's status file, and is kept until that file changes.
 */
public final class MoveCheck {
    /** An obstacle can end, and a job without a status file can begin or end, while that file stays the same. */
    private static final long BRIEFLY_NANOS = 20_000_000_000L;

    /** A new obstacle that goes unnoticed only costs a migration that fails. */
    private static final long LONG_NANOS = 600_000_000_000L;

    private static final Pattern DEVICE_IN_DOUBT = Pattern.compile("<tpm[ >]|<hostdev |<interface type='hostdev'");

    /** @param version that of the status file */
    private record Answer(VmMobility mobility, List<Object> version, long untilNanos) {}

    private final LibvirtHost host;
    private final DomainJobs jobs;
    private final Map<VmId, Answer> answers = new ConcurrentHashMap<>();

    public MoveCheck(LibvirtHost host) {
        this.host = host;
        jobs = new DomainJobs(host.libvirtd, host.paths::status);
    }

    /** Returns empty if the VM does not run here. */
    public Optional<VmMobility> of(VmRecord vm) throws IOException, InterruptedException {
        long now = System.nanoTime();
        List<Object> version = host.paths.statusVersion(vm.name());
        Answer last = answers.get(vm.vm());
        if (last != null && last.version.equals(version) && now - last.untilNanos < 0) {
            return Optional.of(last.mobility);
        }
        answers.values().removeIf(answer -> now - answer.untilNanos >= 0);
        Optional<String> status = host.paths.status(vm.name()).filter(text -> text.contains("<uuid>" + vm.vm()));
        Optional<String> job = status.filter(DomainJobs::showsJobs).map(DomainJobs::jobIn);
        Optional<VmMobility> found =
                job.isPresent() && !DEVICE_IN_DOUBT.matcher(status.get()).find()
                        ? Optional.of(new VmMobility(job.get(), ""))
                        : ask(vm.vm(), job);
        found.ifPresent(mobility -> {
            boolean lasts = job.isPresent() && mobility.equals(VmMobility.FREE);
            answers.put(vm.vm(), new Answer(mobility, version, now + (lasts ? LONG_NANOS : BRIEFLY_NANOS)));
        });
        return found;
    }

    /** @param job what the status file says; empty if it does not */
    private Optional<VmMobility> ask(VmId vm, Optional<String> job) throws IOException, InterruptedException {
        Optional<String> xml = host.live.recent(vm);
        if (xml.isEmpty()) {
            return Optional.empty();
        }
        Xml running = Xml.parse("its state", xml.get());
        return Optional.of(new VmMobility(job.isPresent() ? job.get() : jobs.jobOf(vm, running), obstacle(running)));
    }

    private String obstacle(Xml running) throws IOException, InterruptedException {
        Optional<String> device =
                HostDevices.unmovable(running, host.paths.root().resolve("sys"));
        if (device.isPresent()) {
            return "it uses " + device.get() + " of its host";
        }
        return TpmEmulator.migrationProblem(host, running).isPresent()
                ? "its host's libvirt or swtpm cannot migrate its TPM safely"
                : "";
    }
}
