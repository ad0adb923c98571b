package dev.liveset.daemon.status;

import dev.liveset.ShellWords;
import dev.liveset.failover.LeftOver;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolPicture.VmState;
import dev.liveset.recovery.Answer;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;

/**
 * Explains why a VM is not running and what to do about it. The explanation is derived from the statefile, so every
 * host can give it.
 *
 * @param why the reason, phrased to follow a colon
 * @param toDo the advice, as a sentence
 */
public record DownReason(String why, String toDo) {
    /** The reason, or null for a VM that works or is about to start. */
    public static DownReason of(PoolPicture picture, PoolPicture.Vm vm) {
        VmRecord record = vm.record();
        String name = record.name();
        DownReason problem = GuestTroubles.ofVm(picture, vm);
        if (problem != null) {
            return problem;
        } else if (vm.state() == VmState.UNCLEAR && vm.host() >= 0) {
            return unclear(picture, vm);
        } else if (vm.state() == VmState.OFF && record.gone()) {
            return gone(record);
        } else if (vm.state() == VmState.OFF && record.hold().isOff()) {
            return new DownReason(
                    "the pool is off",
                    "Run 'liveset pool on' to start all VMs that were running, or start only this one: " + start(name));
        } else if (vm.state() == VmState.OFF) {
            return new DownReason("an operator shut it down", "Start it: " + start(name));
        } else if (vm.state() != VmState.DOWN) {
            return null;
        }
        Answer answer = answer(picture, record);
        DownReason held = heldByAHostThatIsOut(picture, record, answer);
        if (held != null) {
            return held;
        }
        boolean isLost = isLost(picture, record, answer);
        boolean wasUp = record.hold() != VmRecord.Hold.RESUME
                && (isLost || answer != null && answer.kind() == Answer.Kind.STOPPED);
        if (wasUp && record.protection() == VmRecord.Protection.UNPROTECTED) {
            return new DownReason("it is not protected, so it was not restarted", "Start it: " + start(name));
        } else if (wasUp && !isLost && record.protection() == VmRecord.Protection.BEST_EFFORT) {
            return new DownReason(
                    "it is a best-effort VM, which is restarted only when its host fails", "Start it: " + start(name));
        } else if (wasUp && !picture.table().haEnabled()) {
            return new DownReason(
                    "HA is off, so it was not restarted", "Run 'liveset ha on', or start it: " + start(name));
        } else if (answer != null && answer.kind() == Answer.Kind.FAILED) {
            return new DownReason(
                    "it failed to start on " + picture.name(record.assignment().host())
                            + (answer.words().isEmpty() ? "" : ": " + answer.words()),
                    record.protection() == VmRecord.Protection.RESTART
                                    && picture.table().haEnabled()
                            ? "Fix the cause. The pool keeps trying, on other hosts too."
                            : "Fix the cause, then start it: " + start(name));
        }
        LeftOver left = picture.withoutPlace(record);
        if (left == null) {
            return aboutToStart(picture, record);
        }
        int refusing = picture.refusingHostFor(record);
        if (refusing >= 0) {
            return new DownReason(
                    picture.name(refusing) + " could run it, but takes no new VMs",
                    "Fix that host, or uncordon it: " + ShellWords.command("host", "uncordon", picture.name(refusing)));
        }
        DownReason noPlace = noPlace(left, name);
        int off = picture.offHostFor(record);
        if (off < 0) {
            return noPlace;
        }
        String host = picture.name(off);
        return new DownReason(
                noPlace.why(),
                picture.intent().isInMaintenance(off)
                        ? host + " could run it, but is in maintenance: " + ShellWords.command("host", "on", host)
                        : "It starts when " + host + " is back. Start that machine, or if it is running: "
                                + ShellWords.command("host", "on", host));
    }

    /** The VM's state with this reason, as a sentence that starts with the VM's name. */
    public String sentence(PoolPicture.Vm vm) {
        String state = switch (vm.state()) {
            case UNCLEAR -> "in an unknown state";
            case RUNS, MOVES -> "not working";
            default -> vm.state().word();
        };
        return vm.record().name() + " is " + state + ": " + why + ".";
    }

    private static DownReason aboutToStart(PoolPicture picture, VmRecord record) {
        return picture.vms().stream()
                .filter(other -> other.record().shouldRun()
                        && other.state() != VmState.RUNS
                        && other.state() != VmState.MOVES
                        && Integer.compareUnsigned(other.record().order(), record.order()) < 0)
                .findFirst()
                .map(first -> new DownReason(
                        "it starts after " + first.record().name() + ", which is not running yet",
                        "It waits for at most five minutes. For the reason: "
                                + ShellWords.command("why", first.record().name())))
                .orElse(new DownReason("it is about to start", "Check again in a moment."));
    }

    private static String start(String name) {
        return ShellWords.command("vm", "start", name);
    }

    /** Whether the VM's host has failed while running it. The host may have rejoined since. */
    private static boolean isLost(PoolPicture picture, VmRecord record, Answer answer) {
        Permit given = record.assignment();
        Manifest manifest = given == null ? null : picture.manifest(given.host());
        boolean hasRestarted = manifest != null
                && manifest.incarnation() > given.incarnation()
                && (answer == null || answer.kind() == Answer.Kind.REFUSED);
        return given != null && (hasRestarted || picture.isDead(given.host()));
    }

    /** Returns the reason if the VM may still run on a host outside the liveset; otherwise null. */
    private static DownReason heldByAHostThatIsOut(PoolPicture picture, VmRecord record, Answer answer) {
        for (int host : picture.hosts()) {
            if (picture.isIn(host) || picture.isConfirmedDead(host) || !picture.hasDisk()) {
                continue;
            }
            String name = picture.name(host);
            String toDo = "Start Liveset on " + name + ", or make sure that it is powered off and confirm: "
                    + ShellWords.command("confirm-dead", name);
            Manifest manifest = picture.manifest(host);
            Permit given = record.assignment();
            if (picture.isRolledBack(host)) {
                return new DownReason(
                        "the statefile was restored or has lost writes, so it is unknown what runs on " + name, toDo);
            } else if (manifest == null) {
                return new DownReason("the statefile's record of what runs on " + name + " cannot be read", toDo);
            } else if (given != null
                    && given.host() == host
                    && given.incarnation() >= manifest.incarnation()
                    && answer == null
                    && !manifest.armed()
                    && manifest.mayClaim()) {
                return new DownReason(
                        "it was assigned to " + name
                                + ", which is offline, had no armed watchdog and may still start it",
                        toDo);
            }
        }
        return null;
    }

    static DownReason gone(VmRecord record) {
        return new DownReason(
                "another tool migrated it out of the pool, or to a host in maintenance, and it may be running there",
                "The pool manages it again when it returns. If it is not running anywhere: " + start(record.name()));
    }

    private static DownReason unclear(PoolPicture picture, PoolPicture.Vm vm) {
        String host = picture.name(vm.host());
        if (picture.isIn(vm.host())) {
            return new DownReason(
                    host + "'s hypervisor does not report whether it is running",
                    "Check whether the hypervisor on " + host + " is hung.");
        }
        if (!picture.hasDisk()) {
            return new DownReason(
                    "it was on " + host + ", which is offline", "Check again when the statefile is available.");
        }
        return new DownReason(
                "it was on " + host + ", which is offline and had no armed watchdog, so it may still be running there",
                "Make sure that " + host + " is powered off, then confirm: "
                        + ShellWords.command("confirm-dead", host));
    }

    private static DownReason noPlace(LeftOver left, String name) {
        return switch (left.reason()) {
            case STRANDED ->
                new DownReason(
                        "none of the hosts that it may run on is online",
                        "Bring one of them back, or allow all hosts: "
                                + ShellWords.command("vm", "set", name, "hosts=all"));
            case ANTI_AFFINITY ->
                new DownReason(
                        "every host with room already runs a VM of its anti-affinity group",
                        "Add a host, or let the group share one: "
                                + ShellWords.command("vm", "set", name, "apart=if-possible"));
            case NO_ROOM ->
                new DownReason(
                        "no host has room for it; the best candidate needs " + left.missing() + " MiB more free memory",
                        "Stop or shrink other VMs, or bring offline hosts back.");
        };
    }

    /** The answer to the VM's newest permit, from the manifest of that permit's host; null for none. */
    private static Answer answer(PoolPicture picture, VmRecord vm) {
        Manifest manifest = vm.assignment() == null
                ? null
                : picture.manifest(vm.assignment().host());
        if (manifest != null) {
            for (Answer answer : manifest.answers()) {
                if (answer.vm().equals(vm.vm()) && answer.permit().equals(vm.assignment())) {
                    return answer;
                }
            }
        }
        return null;
    }
}
