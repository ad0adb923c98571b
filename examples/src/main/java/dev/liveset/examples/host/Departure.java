package dev.liveset.examples.host;

import dev.liveset.VmId;
import dev.liveset.agent.PoolStatus;
import dev.liveset.examples.PlainText;
import dev.liveset.examples.control.Reply;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.VmOrder;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Takes this host out of the pool, with its VMs first where that was asked for. */
final class Departure {
    /** What happens to VMs that run here. */
    enum Vms {
        /** The VMs stay, so the host refuses to leave while any runs. */
        KEEP,
        /** They move to other hosts. */
        MOVE,
        /** They move, or are shut down until this host is back. */
        MOVE_OR_STOP
    }

    private static final long LOOK_MILLIS = 200;
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final Duration ASKING = Duration.ofSeconds(10);
    /** A VM may arrive just when the host asks to leave. Before a reboot the host then asks again, up to this limit. */
    private static final int MOST_REFUSALS = 50;

    private static final int MOST_NAMED = 8;

    private final LivesetHost host;
    private final Supplier<PoolPicture> look;
    private final OnOff wanted;
    private final StartAgain again;
    /** How the move of each VM ends. */
    private final Map<VmId, CompletableFuture<CommandResult>> moves = new LinkedHashMap<>();

    /** The VMs whose move order the master has accepted. */
    private final Set<VmId> ordered = new HashSet<>();

    /** @param look a new picture of the pool */
    Departure(LivesetHost host, Supplier<PoolPicture> look, OnOff wanted, StartAgain again) {
        this.host = host;
        this.look = look;
        this.wanted = wanted;
        this.again = again;
    }

    /** Returns when the host has left, or why it stays. */
    Reply leave(Vms vms) throws InterruptedException {
        String name = look.get().name(host.status().host());
        String broken = vms == Vms.MOVE_OR_STOP
                ? null
                : look.get().brokenWithout(host.status().host());
        if (broken != null) {
            String orElse = host.status().table().hostFailuresToTolerate() == 0
                    ? "shut VMs down."
                    : "ask for less until this one is back: liveset ha tolerate N";
            return Reply.refused("HA_OPERATION_WOULD_BREAK_FAILOVER_PLAN: " + PlainText.of(broken)
                    + "\nBring other hosts back first, or " + orElse);
        }
        List<String> here = here();
        if (!here.isEmpty() && vms == Vms.KEEP) {
            return Reply.refused("VMs run on " + name + ": " + Columns.few(here)
                    + ". Move them first, or all at once: liveset host maintenance " + name);
        }
        String trouble = here.isEmpty() ? null : orderMoves();
        trouble = trouble == null ? leaveWhenEmpty(vms) : trouble;
        if (trouble != null) {
            return Reply.refused(trouble);
        }
        return Reply.done(
                vms == Vms.MOVE_OR_STOP
                        ? "This host has left the pool until its next start."
                        : "Host " + name + " has left the pool. Its machine may be switched off. 'liveset host on "
                                + name + "' brings it back.");
    }

    /** Names of the pool's VMs that may run here. */
    private List<String> here() {
        PoolTable table = host.status().table();
        return host.status().claims().stream()
                .map(claim -> table.find(claim.vm()))
                .filter(Objects::nonNull)
                .map(vm -> PlainText.of(vm.name()))
                .toList();
    }

    /**
     * Orders the moves, and repeats refused orders for a while: the master refuses a move while the VM still starts or
     * the destination joins. Returns null, or why no move can be planned.
     */
    private String orderMoves() throws InterruptedException {
        long begun = System.nanoTime();
        PoolPicture picture = look.get();
        while (!(picture.hasDisk() && orderMoves(picture)) && System.nanoTime() - begun < ASKING.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            picture = look.get();
        }
        return picture.hasDisk()
                ? null
                : "The heartbeat disk does not answer now, so nobody knows which host has room. Try again.";
    }

    /** Returns whether the master took every order. */
    private boolean orderMoves(PoolPicture picture) {
        boolean tookAll = true;
        for (var place : picture.placesWithout(picture.status().host()).entrySet()) {
            VmId vm = place.getKey().vm();
            if (ordered.contains(vm) || !place.getKey().desiredRunning()) {
                continue;
            }
            if (place.getValue() < 0) {
                CommandResult none = CommandResult.refused("no other host has room for it, or may run it");
                moves.put(vm, CompletableFuture.completedFuture(none));
                continue;
            }
            VmOrder move = host.orders().move(vm, picture.pool().idOf(place.getValue()));
            if (move.written().join().status() == Status.DONE) {
                ordered.add(vm);
            } else {
                tookAll = false;
            }
            moves.put(vm, move.done(LIMIT));
        }
        return tookAll;
    }

    /** Returns null when the host has left, else why it stays. */
    private String leaveWhenEmpty(Vms vms) throws InterruptedException {
        long begun = System.nanoTime();
        int refusals = 0;
        while (System.nanoTime() - begun < LIMIT.toNanos() && !host.ended().isDone()) {
            List<VmRecord> staying = staying();
            if (!staying.isEmpty() && vms != Vms.MOVE_OR_STOP) {
                return cannotMove(staying);
            }
            if (!staying.isEmpty()) {
                again.note(staying.stream().map(VmRecord::vm).toList());
                staying.forEach(vm -> host.orders().stop(vm.vm()).written().join());
            } else if (here().isEmpty()) {
                wanted.off(vms != Vms.MOVE_OR_STOP);
                CommandResult left = host.leave().join();
                if (left.status() != Status.REFUSED) {
                    return null;
                }
                wanted.on();
                if (vms != Vms.MOVE_OR_STOP || ++refusals == MOST_REFUSALS) {
                    return left.sentence();
                }
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        return "These VMs are still here: " + Columns.few(here()) + ". See 'liveset vm list'.";
    }

    /** The VMs that will not go by themselves: their move failed, or they came from another host that leaves too. */
    private List<VmRecord> staying() {
        // Read before the status: a status from before the end of a move would still show the VM here.
        List<VmId> moving =
                moves.keySet().stream().filter(vm -> !moves.get(vm).isDone()).toList();
        PoolStatus status = host.status();
        return status.claims().stream()
                .map(claim -> status.table().find(claim.vm()))
                .filter(vm -> vm != null && vm.desiredRunning() && vm.move() == null)
                .filter(vm -> vm.assignment() != null && vm.assignment().host() == status.host())
                .filter(vm -> !moving.contains(vm.vm()))
                .sorted(StartAgain.START_ORDER.reversed())
                .toList();
    }

    private String cannotMove(List<VmRecord> staying) {
        StringBuilder text = new StringBuilder(
                "Some VMs cannot move, so " + look.get().name(host.status().host()) + " stays in the pool:");
        for (VmRecord vm : staying.subList(0, Math.min(MOST_NAMED, staying.size()))) {
            CommandResult move = moves.containsKey(vm.vm()) ? moves.get(vm.vm()).join() : CommandResult.OK;
            String why = move.status() == Status.DONE ? "it has come here meanwhile; try again" : move.sentence();
            text.append("\n  ").append(PlainText.of(vm.name() + ": " + why));
        }
        if (staying.size() > MOST_NAMED) {
            text.append("\n  and ").append(staying.size() - MOST_NAMED).append(" more");
        }
        return text.append("\nMake room on other hosts, or shut these VMs down, and type it again.")
                .toString();
    }
}
