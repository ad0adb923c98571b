package dev.liveset.daemon.status;

import dev.liveset.ShellWords;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the problems that hosts report in their manifests: a host that is unfit, or a VM that does not work. */
final class GuestTroubles {
    private GuestTroubles() {}

    /** Returns the problem of a member that is unfit to take VMs. */
    static Optional<Trouble> ofHost(PoolPicture picture, int host) {
        Manifest.Fitness fitness = picture.fitness(host);
        String name = picture.name(host);
        if (fitness.unresponsive()) {
            return Optional.of(new Trouble(
                    "hypervisor " + name,
                    "LIVESET",
                    0,
                    "The hypervisor on " + name + " is not responding. Its VMs keep running, but it gets no new ones.",
                    "Check the hypervisor's service and storage on " + name + "."));
        }
        if (!fitness.degraded()) {
            return Optional.empty();
        }
        List<String> stuck = picture.on(host).stream()
                .filter(vm -> vm.record().hold().isStuck())
                .map(vm -> vm.record().name())
                .toList();
        return Optional.of(new Trouble(
                "degraded " + name,
                "LIVESET",
                0,
                name + " is degraded: "
                        + (fitness.reason().isEmpty() ? "its health check fails" : PlainText.of(fitness.reason()))
                        + "." + (stuck.isEmpty() ? "" : " These VMs cannot migrate: " + TextTable.few(stuck) + "."),
                "Fix the host. Until then its VMs move to healthy hosts, if there are any and HA is on."));
    }

    /** Returns the VMs that a failover might not bring back. */
    static List<Trouble> ofProtection(PoolPicture picture) {
        List<Trouble> found = new ArrayList<>();
        for (PoolPicture.Vm vm : picture.vms()) {
            VmRecord record = vm.record();
            String name = record.name();
            long unfit = record.attributes().hosts(Attribute.CANNOT_START_ON)
                    & record.allowedHosts()
                    & picture.pool().countedHosts();
            if (unfit != 0) {
                found.add(new Trouble(
                        "unfit " + name,
                        "",
                        0,
                        "VM " + name + " cannot start on "
                                + TextTable.few(picture.pool().names(unfit)) + ".",
                        "To see what is missing: liveset doctor"));
            }
            if (vm.state() == PoolPicture.VmState.RUNS
                    && !record.desiredRunning()
                    && !record.gone()
                    && picture.claim(record, vm.host()).permit().epoch() == 0) {
                found.add(new Trouble(
                        "unmanaged " + name,
                        "",
                        0,
                        "VM " + name + " runs without the pool's permit, so it would not be restarted.",
                        "To hand it to the pool as it runs: "
                                + (record.attributes().isSet(Attribute.UNMANAGED)
                                        ? ShellWords.command("vm", "set", name, "unmanaged=no") + " && "
                                        : "")
                                + ShellWords.command("vm", "start", name)));
            }
        }
        return found;
    }

    /** Returns what the VM's host says is wrong with it, or null if nothing is. */
    static DownReason ofVm(PoolPicture picture, PoolPicture.Vm vm) {
        Claim claim = vm.host() >= 0 && picture.isIn(vm.host()) ? picture.claim(vm.record(), vm.host()) : null;
        if (claim == null || !vm.record().shouldRun()) {
            return null;
        }
        String host = picture.name(vm.host());
        String paused = "it is paused because " + host + " cannot reach its disk";
        return switch (claim.problem()) {
            case NONE, PAUSED -> null;
            case CRASHED ->
                new DownReason(
                        "its guest has crashed",
                        "Check its console. Unless the pool restarts it, stop it and start it again.");
            case KEEPS_ENDING ->
                new DownReason(
                        "it keeps stopping or crashing soon after it starts on " + host,
                        "Check its console, and the free memory on " + host + ". The pool will try other hosts.");
            case DISK_LOCKED ->
                new DownReason(
                        host + " is waiting for the lock on its disk to be released",
                        "After a host failure, an NFSv4 server releases that host's locks when its lease expires,"
                                + " usually within 90 s. With NFSv3, start the failed host or clear its locks on the"
                                + " server. The pool keeps trying.");
            case DISK_LOST -> new DownReason(paused, checkStorage(host));
            case DISK_LOST_TOO_LONG ->
                new DownReason(
                        paused
                                + (vm.record().hold() == VmRecord.Hold.CANNOT_MOVE
                                        ? ", and no other host has both the disk and room for it"
                                        : ""),
                        checkStorage(host));
            case DISK_FULL ->
                new DownReason(
                        "it is paused because its storage is full", "Free some space. It then resumes by itself.");
            case HUNG ->
                new DownReason(
                        "its guest is not responding, and " + host + " may not reset it now",
                        "Check its console. To stop it: "
                                + ShellWords.command("vm", "stop", vm.record().name()));
        };
    }

    private static String checkStorage(String host) {
        return "Check the storage and the path to it from " + host + ". The VM resumes when its disk is back.";
    }
}
