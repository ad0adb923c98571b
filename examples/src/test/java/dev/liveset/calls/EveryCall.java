package dev.liveset.calls;

import static dev.liveset.calls.MeasuredPool.host;
import static dev.liveset.calls.MeasuredPool.vm;

import dev.liveset.calls.CpuMeter.Work;
import dev.liveset.member.Journal;
import dev.liveset.member.JournalListener;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolOperations;
import dev.liveset.recovery.VmSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The calls of {@link Pool} and the commands, in an order that leaves the pool as it was. The pool has the hosts h1 to h4,
 * of which h4 is cordoned and empty, and room for one more VM.
 */
final class EveryCall {
    /** @param name a command's words, or a method's name with a remark */
    record Call(String name, Work work) {}

    private final List<Call> calls = new ArrayList<>();
    private final MeasuredPool pool;
    private final Pool client;
    private final PoolOperations operations;

    private EveryCall(MeasuredPool pool) {
        this.pool = pool;
        client = pool.client;
        operations = client.operations();
    }

    /** Returns those that change nothing. */
    static List<Call> questions(MeasuredPool pool) {
        EveryCall all = new EveryCall(pool);
        all.poolQuestions();
        all.journalQuestions();
        all.commands(
                "status",
                "--json status",
                "why",
                "why h2",
                "why vm1",
                "--all why",
                "fate",
                "rebalance",
                "vm list",
                "--json vm list",
                "vm list tenant=t1",
                "host list zone=b",
                "vm show vm1",
                "vm show vn1",
                "vm export",
                "host list",
                "ha max",
                "ha disk",
                "ha network",
                "ha tolerate",
                "--dry-run host maintenance h2",
                "host unmovable h2",
                "host get h2 uuid",
                "host find name-label=h2",
                "vm get vm1 power-state",
                "vm find name-label=vm1",
                "pool get ha-enabled",
                "pool find ha-enabled=true",
                "pool max",
                "pool waiting",
                "progress",
                "events",
                "host plan-maintenance h2 h3",
                "host name",
                "host names",
                "host here",
                "host other h2",
                "host process",
                "host staying-out",
                "host may-restart h2");
        return all.calls;
    }

    static List<Call> changes(MeasuredPool pool) throws IOException {
        EveryCall all = new EveryCall(pool);
        all.vmChanges();
        all.poolChanges();
        all.commands(
                "vm add extra 256 MiB",
                "vm set extra order=2",
                "vm set extra labels=+tenant=t2",
                "vm put extra order=3",
                "--wait vm start extra h1",
                "--wait vm restart extra",
                "--wait vm migrate extra h2",
                "--wait vm stop extra",
                "vm remove extra",
                "host set h4 rack=b",
                "host set h4 labels=zone=b resources=cpus=8",
                "host uncordon h4",
                "host cordon h4",
                "ha off",
                "ha on",
                "pool put ha-host-failures-to-tolerate=1",
                "pool pause-rebalancing",
                "host maintenance h4",
                "--wait host on h4",
                "host add h5 127.0.0.1:" + MeasuredPool.freeAddress().getPort(),
                "host remove h5");
        return all.calls;
    }

    private void add(String name, Work work) {
        calls.add(new Call(name, work));
    }

    private void join(String name, Callable<CompletableFuture<?>> call) {
        add(name, () -> call.call().join());
    }

    private void commands(String... lines) {
        Stream.of(lines).forEach(line -> add("liveset " + line, () -> pool.command(line)));
    }

    private void poolQuestions() {
        add("id", client::id);
        join("view", client::view);
        join("view, and its VMs with a label", () -> client.view().thenApply(view -> view.vms(Map.of("tenant", "t1"))));
        join("watch, to the first view", () -> {
            CompletableFuture<Object> first = new CompletableFuture<>();
            var watch = client.watch(Duration.ofMinutes(1), (before, view) -> first.complete(view));
            return first.whenComplete((view, failure) -> watch.close());
        });
        add("fate", () -> client.fate(host(2)));
        add("protectedIncarnation", client::protectedIncarnation);
        join("restartRisks", () -> client.restartRisks(host(2)));
        join("planMaintenance", () -> operations.planMaintenance(host(2)));
        join("planRebalance", operations::planRebalance);
        join("rebalanceAdvice", operations::rebalanceAdvice);
        join("isPoolOff", operations::isPoolOff);
        join("export", operations::export);
    }

    private void journalQuestions() {
        Journal journal = client.journal();
        add("history", journal::history);
        add("history, of a VM", () -> journal.history(vm(1)));
        add("verdicts", () -> journal.verdicts(host(2)));
        add("openProblems", journal::openProblems);
        add("failovers", journal::failovers);
        add("cursor", journal::cursor);
        add("after, from the beginning", () -> journal.after(0));
        join("follow, to the first batch", () -> {
            CompletableFuture<Object> first = new CompletableFuture<>();
            var subscription = journal.follow("", (events, cursor) -> first.complete(events));
            return first.whenComplete((events, failure) -> subscription.close());
        });
        add("addListener, removeListener", () -> {
            JournalListener listener = event -> {};
            journal.addListener(listener);
            return journal.removeListener(listener);
        });
    }

    private void vmChanges() {
        UUID extra = new UUID(3, 0);
        join(
                "protect",
                () -> operations.protect(
                        VmSpec.builder(extra, "extra").memoryMib(256).build()));
        join("update", () -> operations.update(extra, spec -> spec.order(2)));
        join("update, of a label", () -> operations.update(extra, spec -> spec.label("tenant", "t1")));
        join("labelHost", () -> operations.labelHost(host(4), "zone", "a"));
        join("setHostResource", () -> operations.setHostResource(host(4), "cpus", 4));
        join("setVm", () -> operations.setVm(extra, Map.of("order", "3")));
        join("start", () -> operations.start(extra, host(1)).done());
        join("restart", () -> operations.restart(extra).done());
        join("forceRestart", () -> operations.forceRestart(extra).done());
        join("migrate", () -> operations.migrate(extra, host(2)).done());
        join("forceMigrate", () -> operations.forceMigrate(extra, host(3)).done());
        join("stop", () -> operations.stop(extra).done());
        join("startAnyway", () -> operations.startAnyway(extra).done());
        join("forceStop", () -> operations.forceStop(extra).done());
        join("remove", () -> operations.remove(extra));
        join("add", () -> operations.add(extra, "extra", 256, Map.of()));
        join("release", () -> operations.release(extra));
        List<String> export = operations.export().join().lines().toList();
        join("restore, of the pool's own export", () -> operations.restore(export));
    }

    private void poolChanges() {
        join("setHost", () -> operations.setHost(host(4), Map.of("rack", "a")));
        join("uncordon", () -> operations.uncordon(host(4)));
        join("cordon", () -> operations.cordon(host(4)));
        join("tolerate", () -> operations.tolerate(2));
        join("setPool", () -> operations.setPool("tolerate", "1"));
        join("admissionControl", () -> operations.admissionControl(true));
        join("enableHa", () -> operations.enableHa(true));
        join("pauseRebalancing", operations::pauseRebalancing);
        join("beginMaintenance", () -> operations.beginMaintenance(host(4)));
        join("awaitMaintenance", () -> operations.awaitMaintenance(host(4)));
        join("endMaintenance", () -> operations.endMaintenance(host(4)));
        join("awaitReturn", () -> operations.awaitReturn(host(4)));
        UUID added = UUID.randomUUID();
        join("admit", () -> client.admit(added, "h5", MeasuredPool.freeAddress()));
        join("eject", () -> client.eject(added));
    }
}
