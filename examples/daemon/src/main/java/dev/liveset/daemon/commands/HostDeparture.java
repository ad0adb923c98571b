package dev.liveset.daemon.commands;

import dev.liveset.HostSet;
import dev.liveset.ShellWords;
import dev.liveset.agent.Command;
import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.control.Redirect;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.status.NewsText;
import dev.liveset.daemon.status.PoolPicture;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolIntent;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.LivesetHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the master to take a host out of the pool, and waits until the host has left. The master decides what happens to
 * the VMs. This host leaves on its own only if no master accepts the command.
 */
final class HostDeparture {
    /** What happens to VMs that run on the host. */
    enum Vms {
        /** The VMs stay, so the command is refused while any runs. */
        KEEP,
        /** They move to other hosts. */
        MOVE,
        /** They move, or are stopped until a host has room for them. */
        MOVE_OR_STOP
    }

    private static final Duration LIMIT = Duration.ofMinutes(15);
    /** How long to wait for a host that has no VMs left for the master to move or stop. */
    private static final Duration IDLE_LIMIT = Duration.ofSeconds(20);

    private static final Duration ASKING = Duration.ofSeconds(10);

    private final LivesetHost host;
    private final Supplier<PoolPicture> look;
    private final HostSwitch hostSwitch;
    private final int target;
    private final boolean isSelf;
    private final String name;

    /**
     * @param look a new picture of the pool
     * @param target index of the host that should leave
     */
    HostDeparture(LivesetHost host, Supplier<PoolPicture> look, HostSwitch hostSwitch, int target, String name) {
        this.host = host;
        this.look = look;
        this.hostSwitch = hostSwitch;
        this.target = target;
        this.name = name;
        isSelf = target == host.status().host();
    }

    /** Returns when the host has left, or why it stays. */
    Reply leave(Vms vms) throws InterruptedException {
        List<String> there = vms == Vms.KEEP ? names(look.get().on(target)) : List.of();
        if (!there.isEmpty()) {
            return Reply.refused("VMs are running on " + name + ": " + TextTable.few(there)
                    + ". To migrate them all and take the host out: "
                    + ShellWords.command("host", "maintenance", name));
        }
        boolean forReboot = vms == Vms.MOVE_OR_STOP;
        PoolPicture before = look.get();
        List<PoolPicture.Vm> hosted = before.isIn(target) ? before.on(target) : List.of();
        String trouble = forReboot && isSelf ? reboot() : takeOut(forReboot);
        if (trouble != null) {
            return Reply.refused(trouble);
        }
        if (isSelf) {
            hostSwitch.ended(host);
        }
        List<String> down = names(hosted.stream().filter(this::hasNotArrived).toList());
        String notRunning = "These VMs are not running on another host yet: " + TextTable.few(down) + ".";
        if (!forReboot && !down.isEmpty()) {
            return Reply.refused(name + " has left the pool. " + notRunning + " To bring it back: "
                    + ShellWords.command("host", "on", name));
        }
        return Reply.done(
                forReboot
                        ? name + " has left the pool, and rejoins when it starts again."
                                + (down.isEmpty() ? "" : " " + notRunning)
                        : name + " is in maintenance and can be powered off. To bring it back: "
                                + ShellWords.command("host", "on", name));
    }

    private boolean hasNotArrived(PoolPicture.Vm vm) {
        VmRecord now = host.status().table().find(vm.record().vm());
        return now != null
                && now.shouldRun()
                && (now.hold().isMoving()
                        || now.hold() == VmRecord.Hold.RESUME
                        || PoolPicture.assignedHost(now) == target);
    }

    /** Returns null when the host has left, else why it stays. */
    private String takeOut(boolean forReboot) throws InterruptedException {
        PoolStatus before = host.status();
        CommandResult result = CommandSubmitter.submit(
                host, forReboot ? PoolCommand.leaveForReboot(target) : PoolCommand.maintenance(target));
        if (result.status() == Status.DONE || isSelf && intent().isInMaintenance(target)) {
            return awaitDeparture(forReboot);
        }
        boolean isUnknown = CommandSubmitter.isUnknownToMaster(result, before, host.status());
        if (!isSelf) {
            return PlainText.of(NewsText.of(result)) + (isUnknown ? Redirect.forOlderRelease(name) : "");
        }
        if (isUnknown) {
            moveVms();
        }
        boolean hasNoPool =
                result.status() == Status.NOT_MASTER || !host.status().statefileAccess();
        if (!hasNoPool) {
            return PlainText.of(NewsText.of(result));
        }
        return leaveIfEmpty(true)
                ? null
                : "Some VMs cannot migrate, so " + name + " stays in the pool. For the reason: liveset status";
    }

    private String awaitDeparture(boolean forReboot) throws InterruptedException {
        long begun = System.nanoTime();
        long busy = begun;
        boolean wasMarked = false;
        while (System.nanoTime() - begun < LIMIT.toNanos()) {
            PoolPicture picture = look.get();
            boolean isMarked = picture.table().intent().isDraining(target);
            if (hasLeft(picture, isMarked || wasMarked || forReboot)) {
                return null;
            }
            if (host.ended().isDone()) {
                return "This host has gone offline, but the command remains in effect. Run this on another"
                        + " host: liveset status";
            }
            if (wasMarked && !isMarked) {
                return "Another command has brought " + name + " back in the meantime.";
            }
            wasMarked = isMarked;
            List<PoolPicture.Vm> there = picture.on(target);
            boolean isMoving =
                    picture.table().vms().stream().anyMatch(vm -> vm.hold().isMoving());
            boolean isStuck = !isMoving && there.stream().allMatch(HostDeparture::isStuck);
            if (!there.isEmpty() && isStuck && !forReboot && System.nanoTime() - begun > ASKING.toNanos()) {
                return whyStuck(there, picture.table());
            }
            boolean isBusy = !picture.hasDisk() || !picture.isSettled() || isMoving || isBusy(there);
            busy = isBusy ? System.nanoTime() : busy;
            if (System.nanoTime() - busy > IDLE_LIMIT.toNanos()) {
                return there.isEmpty()
                        ? name + " has no VMs left, but is still in the pool."
                                + (isSelf ? "" : Redirect.forOlderRelease(name))
                        : "These VMs should be stopped, but are running on " + name + ": " + TextTable.few(names(there))
                                + ". The host leaves once you have stopped them: liveset vm stop NAME";
            }
            TimeUnit.MILLISECONDS.sleep(CommandSubmitter.POLL_MILLIS);
        }
        return "These VMs are still on " + name + ": "
                + TextTable.few(names(look.get().on(target)))
                + ". The pool is still migrating them. To follow them: liveset vm list";
    }

    /** A VM that has come back counts once it is running again. */
    private static boolean isStuck(PoolPicture.Vm vm) {
        VmRecord.Hold hold = vm.record().hold();
        return hold == VmRecord.Hold.CANNOT_MOVE || hold.isStuck() && vm.state() == PoolPicture.VmState.RUNS;
    }

    private String whyStuck(List<PoolPicture.Vm> there, PoolTable table) {
        List<String> returned = names(there.stream()
                .filter(vm -> vm.record().hold() == VmRecord.Hold.RETURNED)
                .toList());
        String cancel = "To cancel the maintenance: " + ShellWords.command("host", "on", name);
        if (!returned.isEmpty()) {
            return "Some VMs did not start on any other host and are back on " + name + ", which stays in the pool: "
                    + TextTable.few(returned) + ".\nFix the cause ('liveset why VM' on the master gives it), and repeat"
                    + " this command. " + cancel;
        }
        String cold = table.hostAttributes(target).isSet(Attribute.COLD_MOVES)
                ? ""
                : "To restart VMs elsewhere if their live migration fails: "
                        + ShellWords.command("host", "set", name, "cold-moves=yes") + "\n";
        return "Some VMs cannot migrate, so " + name + " stays in the pool: " + TextTable.few(names(there)) + ".\n"
                + cold + "The pool keeps trying; 'liveset why VM' gives the reason. " + cancel;
    }

    private boolean hasLeft(PoolPicture picture, boolean knowsCommand) {
        if (isSelf) {
            return hasLeft();
        }
        return knowsCommand
                && (!picture.isIn(target) || HostSet.contains(picture.status().excluded(), target));
    }

    /** An agent also ends when the configuration changes, but its last status is then online. */
    private boolean hasLeft() {
        return host.ended().getNow(null) instanceof HostEnd.Stopped end
                && end.code() == null
                && !host.status().online();
    }

    private static boolean isBusy(List<PoolPicture.Vm> vms) {
        return vms.stream().anyMatch(vm -> vm.record().desiredRunning() || vm.state() != PoolPicture.VmState.RUNS);
    }

    /** Leaves for a reboot. The machine shuts down regardless, so this keeps trying even if the pool refuses. */
    private String reboot() throws InterruptedException {
        long begun = System.nanoTime();
        // Only after the heartbeat timeout does a dead master look different from one that ignores the command.
        Duration patience = ASKING.plusNanos(look.get().pool().timings().heartbeatTimeoutNanos());
        while (System.nanoTime() - begun < LIMIT.toNanos() && !host.ended().isDone()) {
            if (leaveIfEmpty(false)) {
                return null;
            }
            PoolStatus before = host.status();
            CommandResult result = host.submit(new Command.ForPool(PoolCommand.leaveForReboot(target)), patience)
                    .join();
            if (result.status() == Status.DONE) {
                String trouble = awaitDeparture(true);
                return trouble == null || host.ended().isDone() ? trouble : leaveWithVms();
            }
            if (CommandSubmitter.isUnknownToMaster(result, before, host.status())) {
                moveVms();
                return leaveWithVms();
            }
            TimeUnit.MILLISECONDS.sleep(CommandSubmitter.POLL_MILLIS);
        }
        return hasLeft() ? null : name + " could not leave the pool because of its VMs. For the reason: liveset status";
    }

    private String leaveWithVms() {
        hostSwitch.off(false);
        CommandResult left = host.leaveWithVms().join();
        if (left.status() == Status.REFUSED) {
            hostSwitch.on();
            return left.sentence();
        }
        return null;
    }

    private boolean leaveIfEmpty(boolean lasting) {
        PoolStatus status = host.status();
        if (status.claims().stream().anyMatch(claim -> status.table().find(claim.vm()) != null)) {
            return false;
        }
        hostSwitch.off(lasting);
        if (host.leave().join().status() != Status.REFUSED) {
            return true;
        }
        hostSwitch.on();
        return false;
    }

    /** For a master of an older version, which moves VMs only one by one. */
    private void moveVms() {
        PoolPicture picture = look.get();
        picture.placesWithout(target).entrySet().stream()
                .filter(place -> place.getValue() >= 0)
                .map(place -> host.orders()
                        .move(place.getKey().vm(), picture.pool().idOf(place.getValue()))
                        .done(LIMIT))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private PoolIntent intent() {
        return host.status().table().intent();
    }

    private static List<String> names(List<PoolPicture.Vm> vms) {
        return vms.stream().map(vm -> PlainText.of(vm.record().name())).toList();
    }
}
