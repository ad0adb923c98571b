package dev.liveset.tools.whatif;

import dev.liveset.LivesetException;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.Terminal;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.targets.Coverage;
import dev.liveset.runtime.files.PrivateFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset whatif}: calculates how many host failures a pool tolerates, and which failures it does not. */
@Command(
        name = "whatif",
        description = {
            "Calculates how many host failures a pool can tolerate, and shows which failures it cannot.",
            "INVENTORY can be the output of: xe (host-list and vm-list with params=all, in one file; or"
                    + " commands with params=NAME --minimal, each followed by its output); pvesh get"
                    + " /cluster/resources --output-format json; RVTools (the .xlsx file, or the CSV files vHost and vInfo); the"
                    + " oVirt or CloudStack API (hosts and VMs); or libvirt (virsh capabilities and dumpxml, in"
                    + " one file per host, named after the host).",
            "It can also be JSON (*.json: {\"resources\": [...], \"groups\": [{name, hard, racks}], \"hosts\":"
                    + " [{name, memory_mib, reserved_mib, enabled, alive, rack, labels}], \"vms\": [{name, memory_mib, host,"
                    + " migrating_to, protection, order, start_delay_s, allowed_hosts, group, requires}]}) or lines of CSV:"
                    + " host,NAME,MEMORY_MIB and vm,NAME,MEMORY_MIB,HOST,PROTECTION, each with further settings"
                    + " like order=1, reserved=2048, cpus=4, labels=gpu=a100;zone=b or requires=gpu=a100. Memory is in MiB, or has a unit. A VM without a host does"
                    + " not run; it still needs room unless it is marked unprotected.",
            "If hosts have a rack (rack=NAME), the report also says whether the pool survives the loss of any one rack. group,NAME,hard,racks keeps a group in different racks."
        },
        mixinStandardHelpOptions = true)
public final class WhatIfCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @ArgGroup(multiplicity = "1")
    private Input input;

    /** One pool, or a file of them. */
    private static final class Input {
        @Parameters(
                paramLabel = "INVENTORY",
                arity = "1..*",
                description =
                        "The inventory of one pool, or another tool's lists of hosts and VMs; - is standard input.")
        private List<Path> inventory;

        @Option(
                names = "--batch",
                paramLabel = "FILE",
                description = "Pools, one JSON object per line (id, hosts, free_mib, vm_mib, vm_host,"
                        + " bad_sets); prints CSV. -1 means that the VMs do not fit even now.")
        private Path batch;
    }

    @Option(
            names = "--change",
            paramLabel = "CHANGE",
            description = "Evaluate the pool after this change; repeatable. Exits with 1 if a change would be"
                    + " refused. A change is one of: " + ProposedChange.VERBS
                    + "; for example --change \"add-host h9=64 GiB\".")
    private List<String> changes = List.of();

    @Option(
            names = "--target",
            paramLabel = "N",
            description = "The number of host failures that the pool must still tolerate after a change; by"
                    + " default, as many as it tolerates now.")
    private Integer target;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description =
                    "Use only this cluster from another tool's output; DATACENTER/NAME if several have that name.")
    private String cluster;

    @Option(names = "--thorough", description = "Search longer, about a second per pool of 64 hosts.")
    private boolean thorough;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write the results as JSON. With -, print only the JSON on standard output.")
    private Path json;

    @Option(names = "--picture", paramLabel = "FILE", description = "Draw the results in an HTML file.")
    private Path picture;

    @Option(
            names = {"-v", "--verbose"},
            description =
                    "Also show the proofs, the remedies for a large pool, and what happens after the loss of each host.")
    private boolean verbose;

    @Option(
            names = "--fail-below",
            paramLabel = "N",
            description =
                    "Exit with 1 if the pool tolerates fewer than N host failures, if no VM would survive them, or if VMs seem to be missing.")
    private Integer failBelow;

    @Option(names = "--fail-on-rack", description = "Exit with 1 unless the pool survives the loss of any one rack.")
    private boolean failOnRack;

    private final Warnings cautions = new Warnings();

    @Override
    public Integer call() throws IOException {
        refuseWhatHasNoEffect();
        PlannerLimits limits = thorough ? PlannerLimits.THOROUGH : PlannerLimits.QUICK;
        SearchingPlanner planner = new SearchingPlanner(limits);
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        int tolerated;
        boolean refused = false;
        try (Progress progress = Progress.onTerminal(err)) {
            progress.begin("Reading");
            if (input.batch != null) {
                List<String> pools = InventoryFile.pools(input.batch);
                progress.end();
                warn();
                if (!Terminal.shows(Terminal.OUTPUT)) {
                    progress.begin("Planning"); // Else the lines show it.
                }
                tolerated = new Batch(planner, out, cautions).answer(input.batch.toString(), pools);
                progress.end();
                warn();
            } else {
                PlannerPool pool = InventoryFile.read(input.inventory, cluster, cautions);
                if (pool.vmCount() == 0 && changes.isEmpty()) {
                    cautions.addIncomplete(
                            "The inventory has hosts but no VMs, so the result says nothing about your VMs. Give the list of VMs too.");
                }
                progress.end();
                warn();
                progress.begin("Planning");
                WaitingVms waiting = new WaitingVms(poolTarget(), limits);
                PlannerPool counted = waiting.countedIn(pool);
                FailoverPromise promise = planner.maxHostFailuresToTolerate(counted);
                List<ChangeResult> asked = List.of();
                if (!changes.isEmpty()) {
                    asked = ChangeResult.all(
                            pool, changes, target == null ? ChangeResult.promised(promise) : target, limits);
                    progress.end();
                    say(out, asItIs(promise));
                    asked.forEach(one -> say(out, one.words()));
                    refused = asked.stream().anyMatch(one -> !one.admission().isAllowed());
                    pool = asked.get(asked.size() - 1).pool();
                    say(out, "After " + String.join(", ", changes) + ":");
                    progress.begin("Planning");
                    counted = waiting.countedIn(pool);
                    promise = planner.maxHostFailuresToTolerate(counted);
                }
                report(counted, promise, planner, asked, progress);
                WaitingVms.sentences(pool, counted).forEach(sentence -> say(out, sentence));
                tolerated = promise.tolerate();
                if (failBelow != null
                        && failBelow > 0
                        && tolerated >= failBelow
                        && !Coverage.coversAny(counted, failBelow, planner)) {
                    err.println("The guarantee covers no VM: none is protected and may run on enough other hosts.");
                    refused = true;
                }
                if (failOnRack && !survivesRackLoss(planner.rackTolerance(counted))) {
                    err.println("The loss of a rack cannot be tolerated.");
                    refused = true;
                }
            }
        } catch (InputLimit.ExceededException e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG, "A pool is too large: " + e.getMessage(), e);
        } catch (OutOfMemoryError e) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "This inventory needs more than " + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB, which is the limit of the Java heap; raise it with -Xmx, or export less.",
                    e);
        }
        if (cautions.isIncomplete() && (failBelow != null || failOnRack)) {
            err.println("Nothing can be guaranteed, because the inventory seems to be incomplete.");
            refused = true;
        }
        boolean below = failBelow != null && tolerated < failBelow;
        if (below) {
            err.println("Fewer than " + failBelow + (failBelow == 1 ? " host failure" : " host failures")
                    + " can be tolerated.");
        }
        return refused || below ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    /** An inventory has no target. Without an option that implies one, it gets that of a new pool. */
    private int poolTarget() {
        if (target != null) {
            return target;
        }
        return failBelow == null ? 1 : Math.max(1, failBelow);
    }

    private static boolean survivesRackLoss(RackTolerance racks) {
        if (racks.racks().isEmpty()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "--fail-on-rack needs racks; add rack=NAME to the hosts of the inventory.");
        }
        return racks.survives();
    }

    private void warn() {
        PrintWriter err = spec.commandLine().getErr();
        cautions.news().forEach(sentence -> err.println(PlainText.of("Caution: " + sentence)));
    }

    private void refuseWhatHasNoEffect() {
        if (input.batch != null && (json != null || picture != null || cluster != null)) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "--batch prints CSV; give an INVENTORY with --json, --picture or --cluster.");
        }
        if (input.batch != null && failOnRack) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG, "Give an INVENTORY with --fail-on-rack, not --batch.");
        }
        if (input.batch != null && !changes.isEmpty()) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG, "Give an INVENTORY with --change, not --batch.");
        }
        if (target != null && (target < 0 || changes.isEmpty())) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG, "Give --target 0 or more, and at least one --change.");
        }
    }

    private void report(
            PlannerPool pool,
            FailoverPromise promise,
            SearchingPlanner planner,
            List<ChangeResult> asked,
            Progress progress)
            throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (!isJsonOnly()) {
            TextReport report = new TextReport(pool, promise, planner);
            String text = verbose ? report.full() : report.brief();
            progress.end();
            out.print(text);
            out.flush();
        }
        if (json != null) {
            progress.begin("Writing JSON");
            String text = new JsonReport(pool, promise, planner)
                    .text(asked, cautions.sentences(), verbose || TextReport.searched(pool));
            progress.end();
            if (isJsonOnly()) {
                out.print(text);
                out.flush();
            } else {
                PrivateFiles.write(json, text);
            }
        }
        if (picture != null) {
            progress.begin("Drawing");
            PrivateFiles.write(picture, new PoolDiagram(pool, promise, planner).html());
            progress.end();
        }
    }

    /** Whether standard output is for a program. */
    private boolean isJsonOnly() {
        return json != null && json.toString().equals("-");
    }

    private void say(PrintWriter out, String sentence) {
        if (!isJsonOnly()) {
            out.println(PlainText.of(sentence));
        }
    }

    private static String asItIs(FailoverPromise promise) {
        return promise.fitsNow()
                ? "Host failures to tolerate before the changes: " + promise.tolerate() + "."
                : "The VMs that should run do not fit even before the changes.";
    }
}
