package dev.liveset.sim.models;

import dev.liveset.VmId;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.VmRecovery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The actions of claims.pml on a host: the agent follows tables, and claims, starts and releases VMs. */
final class ClaimsMapping implements Mapping {
    private final RecoverySettings settings;
    private final VmRecovery recovery;
    private final AssignmentMapping master;
    /** Not all VMs are known until the end, so the actions are kept and then written once for each VM. */
    private final List<Consumer<VmLines>> actions = new ArrayList<>();

    private final Set<VmId> vms = new TreeSet<>();
    /** The permits under which this agent has recorded a running VM. */
    private final Set<Permit> ran = new HashSet<>();
    /** The previous agent's manifest, until this agent has written its own. */
    private Manifest former;

    private Manifest own;
    private Manifest writing;
    private PoolTable followed;

    ClaimsMapping(AgentConfig config, RecoverySettings settings, QuorumView quorum, VmRecovery recovery) {
        this.settings = settings;
        this.recovery = recovery;
        master = new AssignmentMapping(config, quorum, actions::add);
        former = settings.highWater().manifest();
    }

    @Override
    public void onStep(long nowNanos, Event event, List<Effect> effects) {
        onEvent(event);
        if (own != null) {
            onChanges(recovery.manifest(), recovery.table());
        }
        master.onStep(nowNanos, event, effects);
        for (Effect effect : effects) {
            if (effect instanceof Effect.WriteManifest write) {
                onWrite(write.manifest());
            } else if (effect instanceof Effect.WriteTable write) {
                write.table().vms().forEach(record -> vms.add(record.vm()));
            } else if (effect instanceof Effect.StartVm start) {
                if (!hasArrivedLive(start)) {
                    add(start.vm().vm(), out -> out.lines.add("START", out.id(start.permit())));
                }
            } else if (effect instanceof Effect.DisarmWatchdog && own != null) {
                actions.add(out -> out.lines.add("DISARM"));
            }
        }
    }

    /** The model has no live migration. A VM that has arrived by one may restart here before the move has ended. */
    private boolean hasArrivedLive(Effect.StartVm start) {
        VmRecord record = followed == null ? null : followed.find(start.vm().vm());
        return settings.movesRunningVms()
                && record != null
                && start.permit().equals(record.move())
                && ran.contains(start.permit());
    }

    private void onEvent(Event event) {
        if (event instanceof Event.RegionWritten written && written.kind() == RegionKind.MANIFEST && written.ok()) {
            Manifest durable = writing;
            actions.add(out -> out.manifest("durable", durable));
            master.onOwnManifest(durable);
        } else if (event instanceof Event.RegionRead read && read.content() instanceof Manifest manifest) {
            if (own == null && read.host() == settings.self() && AssignmentMapping.isNewer(manifest, former)) {
                former = manifest;
            }
        } else if (event instanceof Event.VmStarted started) {
            if (started.outcome() != CallOutcome.TIMED_OUT) {
                add(started.vm(), out -> out.lines.add("returned", started.outcome() == CallOutcome.DONE));
            }
        } else if (event instanceof Event.VmStopped stopped && stopped.outcome() == CallOutcome.DONE) {
            add(stopped.vm(), out -> out.lines.add("stopped"));
        } else if (event instanceof Event.VmsListed listed
                && listed.failure() == null
                && (listed.sights() != null || listed.running() != null)) {
            Set<VmId> here = listed.sights() == null
                    ? Set.copyOf(listed.running())
                    : listed.sights().stream()
                            .filter(sight -> sight.state().isHere() && sight.state() != VmState.ARRIVING)
                            .map(sight -> sight.vm())
                            .collect(Collectors.toSet());
            actions.add(out -> {
                if (!here.contains(out.vm)) {
                    out.lines.add("stopped");
                }
            });
        }
    }

    private void onWrite(Manifest manifest) {
        writing = manifest;
        manifest.claims().stream()
                .filter(claim -> claim.state() == ClaimState.RUNNING)
                .map(Claim::permit)
                .forEach(ran::add);
        if (own != null) {
            return;
        }
        own = manifest;
        manifest.claims().forEach(claim -> vms.add(claim.vm()));
        if (former != null && former.sameBoot(settings.bootIdHigh(), settings.bootIdLow())) {
            former.claims()
                    .forEach(claim -> add(claim.vm(), out -> {
                        out.manifest("durable", former);
                        out.lines.add("TAKE-OVER", out.id(out.claimed(manifest)));
                    }));
        }
        actions.add(out -> out.manifest("own", manifest));
    }

    /** Within a step, a host first promises and follows, and then changes its claims. */
    @SuppressWarnings("ReferenceEquality") // Both are replaced whole, so another object means a change.
    private void onChanges(Manifest next, PoolTable table) {
        Manifest last = own;
        boolean follows = table != followed && table.epoch() != 0;
        if (next == last && !follows) {
            return;
        }
        own = next;
        followed = table;
        next.claims().forEach(claim -> vms.add(claim.vm()));
        actions.add(out -> {
            Permit before = out.claimed(last);
            Permit after = out.claimed(next);
            boolean isNew = after != null && after.epoch() != 0 && !Objects.equals(before, after);
            boolean releases = before != null && (after == null || isNew && before.equals(out.answered(next)));
            out.manifest("own", next, releases ? null : before, out.answered(last));
            if (follows) {
                out.table("FOLLOW", table);
            }
            if (releases) {
                out.lines.add("RELEASE");
            }
            if (isNew) {
                out.lines.add("CLAIM", out.id(after));
            }
            out.manifest("own", next);
        });
    }

    private void add(VmId vm, Consumer<VmLines> action) {
        vms.add(vm);
        actions.add(out -> {
            if (out.vm.equals(vm)) {
                action.accept(out);
            }
        });
    }

    @Override
    public void appendTo(StringBuilder trace) {
        for (VmId vm : vms) {
            VmLines out = new VmLines(settings.self(), vm);
            actions.forEach(action -> action.accept(out));
            out.lines.appendTo(trace);
        }
    }
}
