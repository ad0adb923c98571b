package dev.liveset.member;

import dev.liveset.VmId;
import dev.liveset.answers.Refusal;
import dev.liveset.member.support.Tasks;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Follows a VM's order, and has a verdict once two views in turn give the same reason why the VM is not running. */
final class OrderWatch {
    private static final long FIRST_LOOK_NANOS = 1_000_000_000L;

    /** Longer than an agent needs to be sure that an order has failed. */
    private static final long NEXT_LOOK_NANOS = 3_500_000_000L;

    /** An import starts thousands of VMs, so their orders share a view. */
    private static final long SHARED_NANOS = 500_000_000L;

    private final Views views;
    private final MemberWorld world;
    private CompletableFuture<PoolView> view;

    OrderWatch(Views views, MemberWorld world) {
        this.views = views;
        this.world = world;
    }

    /**
     * @param wait waits for the order for at most the given time
     * @param endsWait which verdicts end the wait; any other is the answer only at the limit
     */
    CompletableFuture<CommandResult> follow(
            VmId vm,
            Function<Duration, CompletableFuture<CommandResult>> wait,
            Duration limit,
            Predicate<CommandResult> endsWait) {
        Order order = new Order(vm, wait, world.nanoTime() + limit.toNanos(), endsWait);
        order.await(FIRST_LOOK_NANOS);
        return new Tasks(world).publish(order.result);
    }

    private final class Order {
        final CompletableFuture<CommandResult> result = new CompletableFuture<>();
        private final VmId vm;
        private final Function<Duration, CompletableFuture<CommandResult>> wait;
        private final long deadlineNanos;
        private final long orderedNanos = world.nanoTime();
        private final Predicate<CommandResult> endsWait;
        private Optional<CommandResult> lastVerdict = Optional.empty();

        Order(
                VmId vm,
                Function<Duration, CompletableFuture<CommandResult>> wait,
                long deadlineNanos,
                Predicate<CommandResult> endsWait) {
            this.vm = vm;
            this.wait = wait;
            this.deadlineNanos = deadlineNanos;
            this.endsWait = endsWait;
        }

        void await(long nanos) {
            long begunNanos = world.nanoTime();
            long partNanos = Math.min(nanos, Math.max(0, deadlineNanos - begunNanos));
            var unused = wait.apply(Duration.ofNanos(partNanos))
                    .thenCompose(sofar -> {
                        // The agent measures the wait on its own clock, and answers early only if it ends.
                        boolean goesOn = sofar.status() == Status.UNKNOWN
                                && world.nanoTime() - begunNanos >= partNanos / 2
                                && world.nanoTime() - deadlineNanos < 0;
                        return goesOn
                                ? sharedView().thenApply(now -> now.isOnline() ? verdict(now) : Optional.of(sofar))
                                : CompletableFuture.completedFuture(Optional.of(explained(sofar)));
                    })
                    .thenAccept(verdict -> verdict.ifPresentOrElse(result::complete, this::awaitAgain))
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }

        /**
         * Not from within the agent's answer to the last wait. Each wait needs a manifest that was read after it began,
         * so the waits grow until one outlasts the cycles of a slow statefile.
         */
        private void awaitAgain() {
            long soFarNanos = lastVerdict.isEmpty() ? world.nanoTime() - orderedNanos : 0;
            world.schedule(0, () -> await(Math.max(NEXT_LOOK_NANOS, soFarNanos)));
        }

        private Optional<CommandResult> verdict(PoolView now) {
            Optional<CommandResult> verdict = now.vm(vm.uuid())
                    .filter(any -> !now.isStale())
                    .flatMap(shown ->
                            shown.whyNotRunning().map(why -> answer(why, now)).or(() -> waitsForSuspended(shown, now)));
            boolean isRepeated = verdict.equals(lastVerdict);
            lastVerdict = verdict;
            return verdict.filter(any -> isRepeated).filter(endsWait);
        }

        /** The view knows more about a VM that is still down at the limit. */
        private CommandResult explained(CommandResult last) {
            boolean isAtLimit = world.nanoTime() - deadlineNanos >= 0;
            return lastVerdict
                    .filter(verdict -> isAtLimit && verdict.status() == last.status())
                    .orElse(last);
        }
    }

    /** Returns null if the reason may pass by itself soon. */
    private static CommandResult answer(Problem why, PoolView view) {
        String reason = why.message() + " " + why.advice();
        return switch (why.code()) {
            case VM_NO_ROOM, VM_NO_ALLOWED_HOST, VM_ANTI_AFFINITY, VM_NEEDS_CLOSED_HOST, VM_NEEDS_ABSENT_HOST ->
                view.vms().stream().anyMatch(OrderWatch::isLeaving)
                        ? null
                        : new CommandResult(Status.UNKNOWN, Refusal.WAITS_FOR_PLACE.of(reason));
            case VM_START_FAILING, VM_KEEPS_ENDING, VM_ON_UNFENCED_HOST, VM_HELD ->
                new CommandResult(Status.UNKNOWN, reason + " The command remains in effect.");
            case VM_START_FAILED, VM_NOT_RESTARTED, VM_HA_OFF -> CommandResult.refused(reason);
            default -> null;
        };
    }

    /** A VM on a suspended host, or on its way there, waits for as long as that host is away. */
    private static Optional<CommandResult> waitsForSuspended(VmView vm, PoolView view) {
        return view.hosts().stream()
                .filter(host -> host.state() == HostView.State.SUSPENDED)
                .filter(host -> vm.state() == VmView.State.UNKNOWN
                        || vm.assignedHost().map(HostView::id).equals(Optional.of(host.id())))
                .findFirst()
                .map(host -> new CommandResult(
                        Status.UNKNOWN,
                        "VM " + vm.name() + " may be on " + host.name() + ", which is suspended. The command remains in"
                                + " effect until that host is back."));
    }

    private static boolean isLeaving(VmView vm) {
        return vm.state() == VmView.State.STOPPING || vm.state() == VmView.State.MIGRATING;
    }

    private synchronized CompletableFuture<PoolView> sharedView() {
        if (view == null) {
            view = views.take();
            var unused = view.whenComplete((taken, failure) -> world.schedule(SHARED_NANOS, this::forgetView));
        }
        return view;
    }

    private synchronized void forgetView() {
        view = null;
    }
}
