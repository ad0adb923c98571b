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

/**
 * Finds out beforehand what keeps a running VM from migrating. The pool asks every few seconds, so the answer comes from
 * libvirt's status file, and is kept until that file changes.
 */
public final class MoveCheck {
    /** An obstacle can end, and a job without a status file can begin or end, while that file stays the same. */
    private static final long BRIEFLY_NANOS = 20_000_000_000L;

    /** A new obstacle that goes unnoticed only costs a migration that fails. */
    private static final long LONG_NANOS = 600_000_000_000L;

    /** @param version that of the status file */
    private record Answer(VmMobility mobility, List<Object> version, long untilNanos) {}

    private final LibvirtHost host;
    private final DomainJobs jobs;
    private final BackupScripts scripts;
    private final MoveObstacles obstacles;
    private final Map<VmId, Answer> answers = new ConcurrentHashMap<>();

    public MoveCheck(LibvirtHost host) {
        this.host = host;
        jobs = new DomainJobs(host.libvirtd, host.paths::status);
        scripts = new BackupScripts(host);
        obstacles = new MoveObstacles(host, jobs);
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
        Optional<String> status = host.paths
                .status(vm.name())
                .filter(text -> text.contains("<uuid>" + vm.vm()) && DomainJobs.showsJobs(text));
        Optional<VmMobility> found = status.isPresent() ? Optional.of(read(vm.vm(), status.get())) : ask(vm.vm());
        found.ifPresent(mobility -> {
            boolean lasts = status.isPresent()
                    && mobility.equals(VmMobility.FREE)
                    && !scripts.hasRecentOverlay(vm.vm())
                    && !obstacles.isAsking(vm.vm());
            answers.put(vm.vm(), new Answer(mobility, version, now + (lasts ? LONG_NANOS : BRIEFLY_NANOS)));
        });
        return found;
    }

    private VmMobility read(VmId vm, String status) throws IOException, InterruptedException {
        String job = DomainJobs.jobIn(status);
        return status.contains("<backingStore type=") || obstacles.mayHaveOne(vm, status)
                ? judge(vm, Xml.parse("libvirt's status of the VM", status).child("domain"), job)
                : new VmMobility(job, "");
    }

    private Optional<VmMobility> ask(VmId vm) throws IOException, InterruptedException {
        Optional<String> xml = host.live.recent(vm);
        if (xml.isEmpty()) {
            return Optional.empty();
        }
        Xml running = Xml.parse("its state", xml.get());
        return Optional.of(judge(vm, running, jobs.jobOf(vm, running)));
    }

    private VmMobility judge(VmId vm, Xml running, String job) throws IOException, InterruptedException {
        return new VmMobility(
                job.isEmpty() ? scripts.activity(vm, running, false) : job, obstacles.of(vm, running, !job.isEmpty()));
    }

    /** Says what a migration that is about to begin must wait for; empty for nothing. It relies on no earlier answer. */
    public String busyWith(VmId vm, Xml running) throws IOException, InterruptedException {
        String job = jobs.jobOf(vm, running);
        return job.isEmpty() ? scripts.activity(vm, running, true) : job;
    }

    /** Forgets an earlier refusal, because libvirt is about to decide again. */
    public void onAttempt(VmId vm) {
        obstacles.forget(vm);
        answers.remove(vm);
    }

    /** Remembers that libvirt has refused to migrate the domain as it is, whatever the destination. */
    public void onRefused(VmId vm, Xml running, String why) {
        obstacles.onRefused(vm, running, why);
        answers.remove(vm);
    }
}
