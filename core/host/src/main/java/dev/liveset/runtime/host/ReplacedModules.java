package dev.liveset.runtime.host;

import dev.liveset.agent.step.Command;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.calls.AdvisorCalls;
import dev.liveset.runtime.calls.BoundedCall;
import dev.liveset.runtime.calls.GuardedPlanner;
import dev.liveset.runtime.calls.GuardedPolicy;
import dev.liveset.runtime.support.ApplicationErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** The planner, fencing policy and quorum advisor of one agent. Those that the embedder supplied run behind guards. */
final class ReplacedModules {
    final FailoverPlanner planner;
    final FencingPolicy policy;

    private final HostSpec spec;
    private final Machine machine;
    private final HostRequests requests;
    private final Consumer<String> failures;
    private final ApplicationErrors errors;
    /** Null if the host has no advisor. */
    private final AdvisorCalls advisor;

    ReplacedModules(
            HostSpec spec,
            Machine machine,
            HostRequests requests,
            Consumer<String> warnings,
            ApplicationErrors errors) {
        this.errors = errors;
        this.spec = spec;
        this.machine = machine;
        this.requests = requests;
        failures = warnings.andThen(machine::moduleFailed);
        FailoverPlanner given = spec.planner();
        planner = given instanceof SearchingPlanner
                ? given
                : new GuardedPlanner(given, calls("planner", "The planner"), calls("guarantee", "The planner"));
        FencingPolicy ofPool = FencingPolicy.of(spec.pool().policy());
        policy = spec.fencingPolicy() == null
                ? ofPool
                : new GuardedPolicy(spec.fencingPolicy(), ofPool, calls("policy", "The fencing policy"), warnings);
        advisor = spec.quorum() == null
                ? null
                : new AdvisorCalls(
                        spec.quorum(),
                        spec.asksForMaster(),
                        thread("advisor"),
                        this::submit,
                        failures,
                        thrown -> errors.threw("The quorum advisor", thrown));
    }

    /** Called on the agent's thread before each step. */
    void poll(long nowNanos) {
        if (advisor != null) {
            advisor.poll(nowNanos);
        }
    }

    private boolean submit(Command command) {
        CompletableFuture<CommandResult> result = requests.submitHere(command);
        return result.getNow(CommandResult.OK).status() == CommandResult.Status.DONE;
    }

    private BoundedCall calls(String task, String module) {
        return new BoundedCall(
                thread(task), spec.pool().timings(), spec.clock(), failures, thrown -> errors.threw(module, thrown));
    }

    /** The thread ends when it is idle, or when the machine is released. */
    private ExecutorService thread(String task) {
        String host = spec.pool().host(spec.pool().indexOf(spec.self())).name();
        return machine.threads("liveset-" + task + "-" + host, 1, 1);
    }
}
