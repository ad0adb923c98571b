package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import dev.liveset.io.libvirt.binding.DomainJobs;
import dev.liveset.io.libvirt.binding.Xml;
import dev.liveset.io.libvirt.home.LibvirtHost;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Finds out beforehand what keeps a running VM from migrating. The pool asks every few seconds, so the answer comes from
 * libvirt's status file, and whatever takes a call is kept for a while.
 */
public final class MoveCheck {
    private static final long KEPT_NANOS = 20_000_000_000L;
    private static final Pattern DEVICE_IN_DOUBT = Pattern.compile("<tpm[ >]|<hostdev |<interface type='hostdev'");

    private record Answer(VmMobility mobility, long nanos) {}

    private final LibvirtHost host;
    private final DomainJobs jobs;
    private final Map<VmId, Answer> answers = new ConcurrentHashMap<>();

    public MoveCheck(LibvirtHost host) {
        this.host = host;
        jobs = new DomainJobs(host.libvirtd, host.paths::status);
    }

    /** Returns empty if the VM does not run here. */
    public Optional<VmMobility> of(VmRecord vm) throws IOException, InterruptedException {
        Optional<String> status = host.paths.status(vm.name()).filter(text -> text.contains("<uuid>" + vm.vm()));
        Optional<String> job = status.filter(DomainJobs::showsJobs).map(DomainJobs::jobIn);
        if (job.isPresent() && !DEVICE_IN_DOUBT.matcher(status.get()).find()) {
            return Optional.of(new VmMobility(job.get(), ""));
        }
        answers.values().removeIf(answer -> System.nanoTime() - answer.nanos > KEPT_NANOS);
        Answer answer = answers.get(vm.vm());
        if (answer == null) {
            Optional<String> xml = host.live.recent(vm.vm());
            if (xml.isEmpty()) {
                return Optional.empty();
            }
            Xml running = Xml.parse("its state", xml.get());
            answer = new Answer(
                    new VmMobility(job.isPresent() ? "" : jobs.jobOf(vm.vm(), running), obstacle(running)),
                    System.nanoTime());
            answers.put(vm.vm(), answer);
        }
        return Optional.of(new VmMobility(job.orElse(answer.mobility.busyWith()), answer.mobility.obstacle()));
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
