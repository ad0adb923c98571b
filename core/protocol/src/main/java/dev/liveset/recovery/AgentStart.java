package dev.liveset.recovery;

import dev.liveset.HostSet;
import dev.liveset.RuleBranch;
import dev.liveset.VmId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Rule E8: prepares a new agent before its host joins. It reads the previous manifest and asks the hypervisor which VMs
 * are running. It keeps the claims made since the machine last booted, drops older ones, and claims every running VM.
 * It then writes a manifest that says that the host is not armed, and waits until that is durable.
 */
final class AgentStart {
    static final long RETRY_NANOS = 1_000_000_000L;
    /**
     * After a reboot, the previous manifest counts as lost once this many reads have returned an older one than the
     * section names.
     */
    static final int MOST_STALE_READS = 3;

    private static final String OLD_KEY =
            "If you have just changed the pool key, list the old key second in the key file again.";

    private static final String REGIONS_LOST =
            "Both the manifest and the pool table of this host on the statefile have no valid slot,"
                    + " so no epoch is known that it has not used. It waits until another host is master;"
                    + " check the disk, and that this host's key file still has the key with which it last ran.";

    private static final String TABLE_LOST = "This host's pool table on the statefile is unreadable, so the copy that"
            + " the host remembers replaces it. Check with 'liveset status' that the latest commands still hold.";

    private final RecoverySettings settings;
    private final OwnManifest own;
    private final RegionCache regionCache;
    private final MasterTable masterTable;
    private final WakeTime wake;
    private final UnmanagedVms strangers;
    private final PreviousMachine previousMachine;
    private KnownManifest former;
    /**
     * Whether the previous manifest is lost but not needed: the machine has rebooted, so none of its VMs still runs.
     */
    private boolean formerIsLost;

    private int staleReads;
    private boolean formerUnderWay;
    private boolean tableKnown;
    private boolean tableMissing;
    private boolean tableDamaged;
    private boolean tableUnderWay;
    /** The epoch of the table in this host's master region, or 0 if there is none. */
    private long ownEpoch;

    private Set<VmId> running;
    private Set<VmId> arriving = Set.of();
    private Set<VmId> migrated = Set.of();
    private boolean listUnderWay;
    private boolean listFailed;
    private boolean asked;
    private long askedNanos;
    private boolean taken;
    private String refusal;
    private boolean told;
    private boolean awaitsEpoch;

    AgentStart(
            RecoverySettings settings,
            OwnManifest own,
            RegionCache regionCache,
            MasterTable masterTable,
            RestoreWatch restores,
            WakeTime wake) {
        this.settings = settings;
        this.own = own;
        this.regionCache = regionCache;
        this.masterTable = masterTable;
        this.wake = wake;
        this.strangers = new UnmanagedVms(settings, regionCache, masterTable, wake);
        this.previousMachine = new PreviousMachine(settings, regionCache, restores);
    }

    boolean isDone() {
        return taken && own.durable() != null && !masterTable.isInitialWanted();
    }

    /** Whether the previous claims have been taken over or discarded in memory. The manifest may not be durable yet. */
    boolean isTaken() {
        return taken;
    }

    /**
     * Whether the manifest on disk belongs to the incarnation being resumed. If so, its claims stay valid whatever the
     * hypervisor does.
     */
    boolean hasFoundOwnIncarnation() {
        return former != null
                && refusal == null
                && former.manifest().incarnation() == settings.incarnation()
                && !regionCache.isOlderThanTrailer(former, settings.self());
    }

    /**
     * Returns why the start is refused or is waiting for an operator, and what to do. Otherwise returns an empty
     * string.
     */
    String whyNotReady() {
        if (awaitsEpoch && !taken) {
            return REGIONS_LOST;
        }
        if (!taken && refusal == null && staleReads >= MOST_STALE_READS && !formerIsLost) {
            return "The statefile has lost this host's last manifest, so it is unknown which VMs may run here. Check"
                    + " the disk, and reboot this machine.";
        }
        if (taken && !isDone()) {
            return "This host cannot write its manifest to the statefile; check the disk. " + OLD_KEY;
        }
        return refusal != null ? refusal : previousMachine.whyNotReady();
    }

    /**
     * Handles an operator's confirmation that the previous machine is off. Returns whether the start was waiting for
     * it.
     */
    boolean takesWord(PoolCommand command) {
        return !taken && former != null && previousMachine.takesWord(former.manifest(), command);
    }

    RuleBranch advance(RecoveryView view, RecoveryActions actions) {
        if (taken) {
            return null;
        }
        if (listFailed && !listUnderWay && tableKnown && settings.goesOn() && hasFoundOwnIncarnation()) {
            running = claimedAsRunning(); // Without this host's promise, the master would assign no VMs.
        }
        RuleBranch reason = former != null && tableKnown && running != null ? takeIfSafe(view, actions) : null;
        if (refusal != null && !told) {
            told = true;
            actions.warn(refusal);
        }
        if (!taken && refusal == null) {
            askIfDue(view, actions);
        }
        return reason;
    }

    /**
     * Called once everything has been read. Returns what happened to the previous claims, or what the start is waiting
     * for.
     */
    private RuleBranch takeIfSafe(RecoveryView view, RecoveryActions actions) {
        if (!isNewest()) {
            return RuleBranch.E8_STALE_MANIFEST_READ_AGAIN;
        }
        boolean mayTake = previousMachine.isOver(former.manifest(), formerIsLost, view, actions);
        if (refusal != null) {
            return null;
        }
        // When an incarnation is resumed, RunningList finds unclaimed VMs as usual, and they are handled then.
        if (!settings.goesOn() && !strangers.areHarmless(unclaimed(), view, actions)) {
            return strangers.areBeingStopped() ? RuleBranch.SECOND_COPY_STOPPED_AT_START : null;
        }
        if (!mayTake) {
            strangers.lookAgain(); // The wait may last until an operator comes, and the master restarts VMs meanwhile.
            return null;
        }
        return take(view, actions);
    }

    private void askIfDue(RecoveryView view, RecoveryActions actions) {
        if (asked && view.nowNanos - askedNanos < RETRY_NANOS) {
            wake.at(askedNanos + RETRY_NANOS);
            return;
        }
        asked = true;
        askedNanos = view.nowNanos;
        wake.at(askedNanos + RETRY_NANOS);
        ask(actions);
    }

    private Set<VmId> claimedAsRunning() {
        Set<VmId> vms = new TreeSet<>();
        for (Claim claim : listed(former.manifest())) {
            if (claim.state() == ClaimState.RUNNING) {
                vms.add(claim.vm());
            }
        }
        return vms;
    }

    /** Returns the claims and the foreign domains. A foreign domain may have been added to the pool since. */
    private static List<Claim> listed(Manifest manifest) {
        List<Claim> all = new ArrayList<>(manifest.claims());
        all.addAll(manifest.foreign());
        return all;
    }

    private void ask(RecoveryActions actions) {
        if (former == null && !formerUnderWay) {
            formerUnderWay = true;
            actions.readRegion(settings.self(), RegionKind.MANIFEST);
        }
        if (!tableKnown && !tableUnderWay) {
            tableUnderWay = true;
            actions.readRegion(settings.self(), RegionKind.MASTER);
        }
        if (running == null && !listUnderWay) {
            listUnderWay = true;
            actions.listVms();
        }
    }

    RuleBranch onManifest(RegionStatus status, Manifest manifest) {
        formerUnderWay = false;
        if (status.isValid()) {
            former = new KnownManifest(manifest);
        }
        if (status != RegionStatus.NO_VALID_SLOT) {
            return null;
        }
        // Nothing that ran before the reboot is still running, so the manifest is not needed.
        if (settings.firstOfBoot()) {
            formerIsLost = true;
            former = new KnownManifest(Manifest.initial(settings.self()));
            return RuleBranch.E8_LOST_MANIFEST_OF_AN_OLD_BOOT;
        }
        refusal = "The manifest of this host on the heartbeat disk has no valid slot, so it is unknown which VMs"
                + " may run here; check the disk, and reboot this machine: then nothing of before runs,"
                + " and a new manifest is written. " + OLD_KEY;
        return RuleBranch.E8_REFUSED_MANIFEST_LOST;
    }

    void onTable(RegionStatus status, PoolTable table) {
        tableUnderWay = false;
        tableKnown = status != RegionStatus.UNREADABLE;
        tableMissing = status == RegionStatus.NO_VALID_SLOT;
        tableDamaged = status == RegionStatus.VALID_IN_ONE_SLOT;
        ownEpoch = table == null ? 0 : table.epoch();
        if (table != null) {
            masterTable.keep(table);
        }
    }

    /**
     * Returns the VMs running here that the previous agent did not claim since the machine booted. An arriving VM does
     * not count, because it is still running on its source.
     */
    private Set<VmId> unclaimed() {
        Set<VmId> unclaimed = new TreeSet<>(running);
        unclaimed.removeAll(arriving);
        if (former.manifest().sameBoot(settings.bootIdHigh(), settings.bootIdLow())) {
            for (Claim claim : listed(former.manifest())) {
                unclaimed.remove(claim.vm());
            }
        }
        return unclaimed;
    }

    void onVmsListed(Set<VmId> listed) {
        listUnderWay = false;
        listFailed = listed == null;
        running = listed;
        arriving = Set.of();
        migrated = Set.of();
    }

    void onVmsSeen(Collection<VmSight> sights) {
        Set<VmId> here = new TreeSet<>();
        Set<VmId> coming = new TreeSet<>();
        Set<VmId> left = new TreeSet<>();
        for (VmSight sight : sights) {
            if (sight.state().isHere()) {
                here.add(sight.vm());
            }
            if (sight.state() == VmState.ARRIVING) {
                coming.add(sight.vm());
            } else if (sight.state() == VmState.MIGRATED) {
                left.add(sight.vm());
            }
        }
        onVmsListed(here);
        arriving = coming;
        migrated = left;
    }

    /** Requests a new listing, which shows whether the VM has stopped. */
    void onVmStopped(VmId vm, long callId, CallOutcome outcome) {
        if (strangers.onStopped(vm, callId, outcome) && outcome != CallOutcome.TIMED_OUT) {
            running = null;
            asked = false;
        }
    }

    /** Whether the previous manifest is the newest one that the section names. If not, it is read again. */
    private boolean isNewest() {
        if (formerIsLost || !regionCache.isOlderThanTrailer(former, settings.self())) {
            return true;
        }
        staleReads++;
        // Late writes may hide the newest manifest forever. After a reboot, its claims are invalid anyway.
        formerIsLost = settings.firstOfBoot() && staleReads >= MOST_STALE_READS;
        former = formerIsLost ? former : null;
        return formerIsLost;
    }

    private RuleBranch take(RecoveryView view, RecoveryActions actions) {
        Manifest last = former.manifest();
        if (settings.goesOn() && last.incarnation() != settings.incarnation()) {
            refusal = "The manifest of this host on the statefile is not that of the agent whose incarnation"
                    + " this one should resume; the watchdog resets the machine.";
            return null;
        }
        if (!settings.goesOn() && last.incarnation() >= settings.incarnation()) {
            refusal = "The statefile knows incarnation " + last.incarnation()
                    + " of this host, and this agent has " + settings.incarnation()
                    + "; an incarnation is never used again, check the agent's state folder.";
            return null;
        }
        Manifest remembered = settings.highWater().manifest();
        if (formerIsLost && tableMissing && remembered != null) {
            ownEpoch = remembered.promisedEpoch();
            if (ownEpoch > 0 && Permit.epochMaster(ownEpoch) == settings.self()) {
                RestoreWatch.rewrite(settings.highWater().table(), masterTable);
            }
        } else if (formerIsLost && tableMissing && !mayStartWithoutRegions(view, actions)) {
            return null;
        }
        boolean sameBoot = last.incarnation() > 0 && last.sameBoot(settings.bootIdHigh(), settings.bootIdLow());
        if (sameBoot && last.armed() && !settings.goesOn()) {
            refusal = "The former agent of this host ended with the watchdog armed and the machine has not been reset"
                    + " since; nobody may feed that watchdog now, so let it reset the machine, or reboot it.";
            return RuleBranch.E8_REFUSED_DIED_ARMED;
        }
        long promised = promised(last);
        if (promised > 0) {
            own.promise(promised);
            if (Permit.epochMaster(promised) != settings.self()) {
                masterTable.outlived();
            } else if (tableMissing && settings.highWater().table().epoch() == promised) {
                RestoreWatch.rewrite(settings.highWater().table(), masterTable); // No master can act without it.
                actions.tell(new PoolNews.StatefileRestored(TABLE_LOST));
            }
        } else if (tableMissing) {
            masterTable.writeInitial();
        }
        if (tableDamaged) {
            masterTable.writeAgain();
        }
        if (settings.goesOn()) {
            own.resumeArmed(last.watchdogTimeoutMillis());
            if (last.followed()) {
                own.noteFollowed();
            }
        }
        // HA may have been switched on in the meantime, so only a pool table may disarm a running watchdog.
        own.noteHa(last.haOff() && !settings.goesOn());
        taken = true;
        Manifest bestKnown = formerIsLost && remembered != null ? remembered : last;
        keepMigrations(bestKnown, sameBoot);
        if (sameBoot) {
            takeOver(last, view);
        } else {
            answerArrivals(bestKnown);
        }
        for (VmId vm : running) {
            if (own.claim(vm) == null) {
                LocalClaim found = LocalClaim.found(vm, settings);
                found.inherited = true;
                // A live migration can outlast a reset of its destination. One that was already complete cannot.
                Claim before = former.claim(vm);
                boolean wasExpected = before != null && before.state() == ClaimState.INCOMING && !before.arrived();
                found.arrived = sameBoot || arriving.contains(vm) || wasExpected;
                own.add(found);
            }
        }
        RuleBranch ofOldBoot =
                last.claims().isEmpty() ? RuleBranch.E8_NOTHING_CLAIMED : RuleBranch.E8_CLAIMS_OF_AN_OLD_BOOT_VOID;
        return sameBoot ? RuleBranch.E8_CLAIMS_OF_THIS_BOOT_TAKEN_OVER : ofOldBoot;
    }

    /**
     * Whether this host may start although its manifest and table are lost. It may if a running host follows another
     * master, whose epoch then replaces the lost promise. It also may if the pool has never had a master: this host has
     * announced no region, and all other hosts are running and have promised nothing. Finally, it may if its whole slot
     * still belongs to the previous owner. A restore has then undone the handover, which would have left the slot empty.
     */
    private boolean mayStartWithoutRegions(RecoveryView view, RecoveryActions actions) {
        if (view.hasFormerOwner) {
            return true;
        }
        long withoutPromise = HostSet.EMPTY;
        for (long rest = HostSet.without(view.writing, settings.self()); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long epoch = regionCache.manifest(host) == null
                    ? -1
                    : regionCache.manifest(host).manifest().promisedEpoch();
            if (epoch > 0 && Permit.epochMaster(epoch) != settings.self()) {
                ownEpoch = epoch;
                return true;
            }
            withoutPromise = epoch == 0 ? HostSet.with(withoutPromise, host) : withoutPromise;
            regionCache.wantManifest(host, view, actions);
        }
        if (withoutPromise != HostSet.EMPTY
                && HostSet.with(withoutPromise, settings.self()) == view.countedHosts()
                && view.regionSequence[settings.self()] == 0) {
            return true;
        }
        if (!awaitsEpoch) {
            awaitsEpoch = true;
            actions.warn(REGIONS_LOST);
        }
        return false;
    }

    /**
     * Returns the epoch that the previous agent promised. If its manifest is lost, the epoch of this host's table is
     * used, because the promise was at least that high. Without a promise, the next master would treat this host's
     * table as empty (E1).
     */
    private long promised(Manifest last) {
        return formerIsLost ? Math.max(last.promisedEpoch(), ownEpoch) : last.promisedEpoch();
    }

    /**
     * Keeps the claims of VMs that another tool has migrated away. They did not stop with the previous agent or the
     * reboot.
     */
    private void keepMigrations(Manifest last, boolean sameBoot) {
        for (Claim claim : listed(last)) {
            boolean isNoted = claim.migration() != Claim.Migration.NONE;
            boolean ranHere = mayHaveRun(claim);
            boolean isNew = sameBoot && ranHere && migrated.contains(claim.vm());
            if ((isNoted || isNew) && !running.contains(claim.vm())) {
                own.add(LocalClaim.migrated(claim.vm(), claim.permit(), claim.migration() == Claim.Migration.OUTSIDE));
            }
        }
    }

    /** The source of a move may still be waiting to learn that the VM did arrive here, before the reboot. */
    private void answerArrivals(Manifest last) {
        // After a second reboot, only the previous agent's answer records the arrival.
        for (Answer answer : last.answers()) {
            if (answer.kind() == Answer.Kind.STOPPED) {
                own.answer(answer.vm(), answer.permit(), answer.kind());
            }
        }
        KnownManifest known = new KnownManifest(last);
        for (VmRecord record : settings.highWater().table().vms()) {
            Permit move = record.move();
            if (move != null && move.host() == settings.self() && known.showsArrival(record.vm(), move)) {
                own.answer(record.vm(), move, Answer.Kind.STOPPED);
            }
        }
        // A reinstalled host remembers no table.
        for (Claim claim : last.claims()) {
            if (claim.state() == ClaimState.INCOMING && claim.arrived()) {
                own.answer(claim.vm(), claim.permit(), Answer.Kind.STOPPED);
            }
        }
    }

    /** Whether a migration reported by the hypervisor may have ended a run under this claim, not an earlier run. */
    private static boolean mayHaveRun(Claim claim) {
        return switch (claim.state()) {
            case RUNNING -> true;
            case INCOMING -> claim.arrived();
            case CLAIMED, STOPPING, UNKNOWN ->
                !claim.arrived() || claim.permit().epoch() == 0;
        };
    }

    private void takeOver(Manifest last, RecoveryView view) {
        for (Claim claim : listed(last)) {
            if (own.claim(claim.vm()) != null) {
                continue;
            }
            boolean comes = settings.goesOn() && arriving.contains(claim.vm());
            boolean runs = running.contains(claim.vm()) && !comes;
            ClaimState state = claim.state();
            if (runs && state != ClaimState.STOPPING) {
                state = ClaimState.RUNNING;
            } else if (state != ClaimState.INCOMING) {
                state = ClaimState.UNKNOWN;
            }
            LocalClaim taken = new LocalClaim(claim.vm(), claim.permit(), state);
            taken.called = state != ClaimState.INCOMING;
            taken.held = state == ClaimState.RUNNING;
            taken.inherited = true;
            taken.migrationIsNews = mayHaveRun(claim) || !listFailed && !migrated.contains(claim.vm());
            taken.arrived = taken.isFound()
                    ? claim.arrived() || !last.knowsAttributes()
                    : state == ClaimState.INCOMING && claim.arrived();
            taken.mayBePoolMove = true;
            taken.mayHaveCome = true;
            // A hypervisor may list a VM only because it is being stopped.
            boolean isUnsettled = claim.state() == ClaimState.UNKNOWN || claim.state() == ClaimState.STOPPING;
            if (taken.called && (!runs || listFailed || isUnsettled)) {
                taken.mayComeUpNanos = view.nowNanos + RecoverySettings.LATE_START_NANOS;
            }
            // The permit is still valid, so the VM could start again while the previous agent's start is in progress.
            boolean inDoubt = settings.goesOn() && state == ClaimState.UNKNOWN && !taken.isFound();
            taken.lettingGo = claim.state() == ClaimState.STOPPING || inDoubt;
            own.add(taken);
        }
        for (Answer answer : last.answers()) {
            own.answer(answer.vm(), answer.permit(), answer.kind());
            LocalClaim stays = own.claim(answer.vm());
            if (stays != null && answer.permit().host() != settings.self()) {
                stays.refusedMove = answer.permit(); // The master relies on this move not being retried.
            }
        }
    }
}
