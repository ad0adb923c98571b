package dev.liveset.sim.models;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.VmRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The actions of moves.pml on a source: the agent calls a live migration, and later gives up its claim. */
final class MovesMapping implements Mapping {
    private final AgentConfig config;
    private final RecoveryView view;
    private final VmRecovery recovery;
    private final long fastestBootNanos;
    private final List<Lines> all = new ArrayList<>();
    private final Map<VmId, Migration> open = new TreeMap<>();

    MovesMapping(AgentConfig config, RecoveryView view, VmRecovery recovery) {
        this.config = config;
        this.view = view;
        this.recovery = recovery;
        fastestBootNanos = Math.max(500_000_000L, 4 * config.pool().timings().heartbeatIntervalNanos());
    }

    @Override
    public void onStep(long nowNanos, Event event, List<Effect> effects) {
        open.values().forEach(migration -> migration.onEvent(nowNanos, event));
        open.values().removeIf(Migration::ends);
        for (Effect effect : effects) {
            if (effect instanceof Effect.StopVm call) {
                open.remove(call.vm());
                if (call.moved() != null) {
                    open.put(call.vm(), new Migration(call));
                }
            }
        }
    }

    @Override
    public void appendTo(StringBuilder trace) {
        all.forEach(lines -> lines.appendTo(trace));
    }

    private final class Migration {
        private final VmId vm;
        private final Permit move;
        private final Lines lines;
        private long departedNanos;

        Migration(Effect.StopVm call) {
            vm = call.vm();
            move = call.moved().assignment();
            lines = new Lines(config.self(), "migration of " + vm);
            all.add(lines);
        }

        void onEvent(long nowNanos, Event event) {
            if (event instanceof Event.VmStopped end && vm.equals(end.vm()) && end.outcome() != CallOutcome.TIMED_OUT) {
                lines.add("migration-returned", end.outcome() == CallOutcome.DONE);
                departedNanos = departedNanos == 0 && end.outcome() == CallOutcome.DONE ? nowNanos : departedNanos;
            } else if (event instanceof Event.VmsListed listed && listed.failure() == null && listed.sights() != null) {
                VmState state = listed.sights().stream()
                        .filter(sight -> sight.vm().equals(vm))
                        .map(VmSight::state)
                        .findFirst()
                        .orElse(VmState.GONE);
                lines.add("listed", state.isHere(), state == VmState.MIGRATED);
                departedNanos = departedNanos == 0 && !state.isHere() ? nowNanos : departedNanos;
            } else if (event instanceof Event.RegionRead read
                    && read.host() == move.host()
                    && read.content() instanceof Manifest manifest
                    && new KnownManifest(manifest).showsArrival(vm, move)) {
                lines.add("arrived");
            }
        }

        /** The model covers a move only while the table has it, and no operator has stepped in. */
        boolean ends() {
            VmRecord record = recovery.table().find(vm);
            KnownManifest own = new KnownManifest(recovery.manifest());
            if (record == null
                    || !record.isToRunNow()
                    || !move.equals(record.move())
                    || own.answer(vm, move) != null
                    || recovery.table().confirmedDead().stream().anyMatch(dead -> dead.host() == move.host())) {
                return true;
            }
            if (own.claim(vm) != null) {
                return false;
            }
            boolean isMember = HostSet.contains(view.liveset, move.host());
            boolean hasRestarted = view.incarnation[move.host()] != move.incarnation();
            lines.add(
                    "LET-GO",
                    !hasRestarted && departedNanos - view.aliveNanos[move.host()] <= fastestBootNanos,
                    !isMember || hasRestarted,
                    isMember && view.listedNanos[move.host()] >= departedNanos);
            return true;
        }
    }
}
