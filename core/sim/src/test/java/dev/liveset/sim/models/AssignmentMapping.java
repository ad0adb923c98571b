package dev.liveset.sim.models;

import dev.liveset.HostSet;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.sim.models.Lines.Wide;
import dev.liveset.statefile.sections.HostSection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The actions of claims.pml on the master: the agent reads manifests and assigns VMs. */
final class AssignmentMapping {
    /** The number of hosts in trace.pml. A slot without a host counts as confirmed off. */
    static final int SLOTS = 8;

    private record Host(long incarnation, boolean member, boolean readSinceLeft, boolean confirmed) {}

    private final AgentConfig config;
    private final QuorumView quorum;
    private final Consumer<Consumer<VmLines>> actions;
    private final Manifest[] known = new Manifest[SLOTS];
    /** The manifests that were known at some time since the last write of the table. */
    private final List<Manifest> recent = new ArrayList<>();

    private final Host[] told = new Host[SLOTS];
    private final long[] incarnation = new long[SLOTS];
    private final long[] leftNanos = new long[SLOTS];
    private long liveset;
    private long readSinceLeft;
    private PoolTable table = PoolTable.EMPTY;
    private boolean changed;

    AssignmentMapping(AgentConfig config, QuorumView quorum, Consumer<Consumer<VmLines>> actions) {
        this.config = config;
        this.quorum = quorum;
        this.actions = actions;
    }

    static boolean isNewer(Manifest manifest, Manifest other) {
        return other == null || version(manifest).compareTo(version(other)) >= 0;
    }

    private static Wide version(Manifest manifest) {
        return new Wide(manifest.incarnation(), manifest.sequence());
    }

    void onOwnManifest(Manifest durable) {
        know(durable);
    }

    void onStep(long nowNanos, Event event, List<Effect> effects) {
        if (event instanceof Event.StatefileRead read) {
            for (int host = 0; host < config.pool().hostCount(); host++) {
                HostSection section = read.snapshot().section[host];
                if (read.snapshot().status[host].usable() && section.incarnation == quorum.incarnation(host)) {
                    incarnation[host] = section.incarnation;
                }
            }
        } else if (event instanceof Event.RegionRead read && read.content() instanceof Manifest manifest) {
            onManifest(read.host(), read.beganNanos(), manifest);
        }
        long next = quorum.inRound() ? liveset : quorum.online() ? quorum.currentLiveset() : 0;
        for (long rest = liveset & ~next; rest != 0; rest &= rest - 1) {
            leftNanos[HostSet.lowest(rest)] = nowNanos;
        }
        liveset = next;
        readSinceLeft &= ~liveset;
        tellChanges();
        for (Effect effect : effects) {
            if (effect instanceof Effect.WriteTable write
                    && Permit.epochMaster(write.table().epoch()) == config.self()) {
                onTable(write.table());
            }
        }
    }

    private void onManifest(int host, long beganNanos, Manifest manifest) {
        // A reinstalled host may have a lower incarnation than before.
        boolean isReinstalled = known[host] != null
                && manifest.incarnation() == incarnation[host]
                && known[host].incarnation() > incarnation[host];
        if (host != config.self() && (isNewer(manifest, known[host]) || isReinstalled)) {
            know(manifest);
            if (leftNanos[host] == 0 || beganNanos >= leftNanos[host]) {
                readSinceLeft = HostSet.with(readSinceLeft, host);
            }
        }
    }

    private void know(Manifest manifest) {
        known[manifest.host()] = manifest;
        recent.add(manifest);
        changed = true;
        actions.accept(out -> {
            // A note that the VM was migrated away under an earlier incarnation is not a claim to run it.
            Claim claim = out.claim(manifest);
            boolean isNote = claim != null
                    && claim.migration() != Claim.Migration.NONE
                    && claim.permit().incarnation() < manifest.incarnation();
            out.manifest("manifest", manifest, isNote ? null : out.claimed(manifest), out.answered(manifest));
        });
    }

    private void tellChanges() {
        for (int host = 0; host < SLOTS; host++) {
            int slot = host;
            Host now = new Host(
                    incarnation[host],
                    HostSet.contains(liveset, host),
                    HostSet.contains(readSinceLeft, host),
                    isConfirmed(host));
            if (!now.equals(told[host])) {
                told[host] = now;
                changed = true;
                actions.accept(out -> out.lines.add(
                        "host", slot, Wide.of(now.incarnation()), now.member(), now.readSinceLeft(), now.confirmed()));
            }
        }
        if (changed && table.epoch() != 0) {
            boolean haOff = table.haOff();
            actions.accept(out -> out.lines.add("may-assign", haOff));
        }
        changed = false;
    }

    private boolean isConfirmed(int host) {
        boolean confirmed = !HostSet.contains(config.pool().countedHosts(), host);
        for (int i = 0; i < table.confirmedDead().size(); i++) {
            confirmed |= table.confirmedDead().get(i).host() == host
                    && table.confirmedDead().get(i).incarnation() >= incarnation[host];
        }
        return confirmed;
    }

    private void onTable(PoolTable next) {
        PoolTable last = table;
        Manifest[] manifests = known.clone();
        List<Manifest> before = List.copyOf(recent);
        recent.clear();
        Arrays.stream(known).filter(Objects::nonNull).forEach(recent::add);
        table = next;
        changed = true;
        tellChanges(); // One write may carry a confirmation and the permits that rely on it.
        actions.accept(out -> {
            // The first table of an epoch is a copy.
            if (next.epoch() == last.epoch()
                    && isAssigned(out, last.find(out.vm), next.find(out.vm), manifests, before)) {
                out.lines.add("ASSIGN", out.id(next.find(out.vm).assignment()));
            }
            out.table("table", next);
            out.lines.add("may-assign", next.haOff());
        });
    }

    /**
     * Whether the VM has a new permit to start. The model has no VMs that other tools have moved or lost, so a permit
     * for a host that reports such a VM is left out. The permit may have been issued before the host's last manifest.
     */
    private static boolean isAssigned(
            VmLines out, VmRecord before, VmRecord after, Manifest[] manifests, List<Manifest> recent) {
        Permit permit = after == null ? null : after.assignment();
        if (permit == null || permit.equals(after.move()) || !after.desiredRunning()) {
            return false;
        }
        if (before != null && (isAtLeast(before.assignment(), permit) || permit.equals(before.move()))) {
            return false;
        }
        Claim claim = manifests[permit.host()] == null ? null : out.claim(manifests[permit.host()]);
        return claim == null
                || recent.stream()
                        .filter(manifest -> manifest.host() == permit.host())
                        .map(out::claim)
                        .filter(Objects::nonNull)
                        .allMatch(seen -> seen.permit().epoch() != 0 && seen.state() != ClaimState.UNKNOWN);
    }

    private static boolean isAtLeast(Permit permit, Permit other) {
        return permit != null && permit.notOlderThan(other);
    }
}
