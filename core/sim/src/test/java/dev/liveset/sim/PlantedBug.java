package dev.liveset.sim;

import static dev.liveset.sim.SourceEdit.edit;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A deliberate bug that can be planted in every host of a simulated pool, to test that the simulator's checkers (its
 * automatic tests of invariants) detect the bug. Each bug is one or more edits to Liveset's source code, which
 * {@link BrokenClasses} compiles.
 */
public enum PlantedBug {
    /**
     * The pool removes a silent host immediately. It should wait until that host's watchdog is certain to have fired.
     */
    NO_WAIT(edit("SilenceRule", "if (otherProof(host) != null) {", "if (true) {")),
    /**
     * The pool removes a silent host after only 60% of the required wait. It should wait until that host's watchdog is
     * certain to have fired.
     */
    WAIT_TOO_SHORT(edit(
            "SilenceRule",
            "return watchdog + marginNanos(watchdog);",
            "return (long) (0.6 * (watchdog + marginNanos(watchdog)));")),
    /**
     * The pool removes a silent host about one heartbeat interval before that host's watchdog fires. It should wait for
     * the full watchdog timeout plus a safety margin.
     */
    WAIT_AN_INTERVAL_SHORT(edit(
            "SilenceRule",
            "return watchdog + marginNanos(watchdog);",
            "return (long) (0.86 * (watchdog + marginNanos(watchdog)));")),
    /**
     * The wait before a failed host is removed is counted from the decision to remove the host. It should be counted
     * from the host's last heartbeat or statefile write.
     */
    WAIT_FROM_VERDICT(
            edit("SilenceRule", "private boolean isSilentSince(", "boolean isSilentSince("),
            edit(
                    "RemovalWait",
                    "boolean silent = silence.isSilent(host);",
                    "boolean silent = silence.isSilentSince(host, beganNanos, silence.silenceNanos());"),
            edit("RemovalWait", "if (!late) {", "if (true) {")),
    /**
     * Every attempt to overwrite an unreadable block of the statefile writes the same bytes. Each attempt should write
     * different bytes, so that the attempts can be told apart.
     */
    OVERWRITTEN_ALWAYS_ALIKE(edit("SectionRepair", "++attempts", "1")),
    /**
     * The pool ignores a host's statefile writes when it decides whether the host is still alive. Such writes should
     * delay the host's removal, just as network heartbeats do.
     */
    SIGN_OF_LIFE_IGNORED(
            edit("Sightings", "if (landed) {", "if (false) {"),
            edit("Sightings", "if (inOwn && (moved || first) || entering) {", "if (false) {")),
    /** A paused host keeps saying that it is master. Its answer should expire by the clock. */
    MASTERSHIP_NEVER_EXPIRES(edit("MasterAnswers", "clock.getAsLong() - endNanos < 0 && ", "")),
    /** A host says that it is master in the last epoch that it had. It should wait until it has taken a new one. */
    OLD_EPOCH_TOLD(edit("MasterRole", "epochAcquisition.isTaken() && witnessed == table.epoch() ?", "true ?")),
    /** A host feeds its watchdog as soon as a statefile write begins. It should wait until the write has succeeded. */
    FED_BEFORE_SUCCESS(
            edit(
                    "Lease",
                    "void writeBegins(HostSection section) {",
                    "void writeBegins(long nowNanos, HostSection section) { deadMan.sectionWritten(nowNanos);"),
            edit("HeartbeatOutput", "lease.writeBegins(", "lease.writeBegins(nowNanos, ")),
    /**
     * A host feeds its watchdog without reading its own statefile write back. It also accepts outdated data from the
     * disk as proof that a peer has stopped writing. The host should do neither until a read has returned its own
     * write.
     */
    FED_WITHOUT_READ_BACK(
            edit(
                    "Lease",
                    "readBack.written(beganNanos);",
                    "readBack.written(beganNanos); deadMan.sectionWritten(beganNanos);"),
            edit("Lease", "boolean shown = readBack.isShownBy(snapshot);", "boolean shown = true;"),
            edit("StatefileLoop", "stage = Stage.READ_DUE;", "stage = Stage.IDLE;"),
            edit("StatefileLoop", "stage = writing && readable ?", "stage = false ?")),
    /**
     * In a pool that may include XenServer's HA daemon, a host keeps feeding its watchdog however long the hosts take
     * to agree on who survives a fault. The host should stop feeding after a time limit.
     */
    FED_WITHOUT_CAP(edit("FaultHandler", "return state.pool.mode() == PoolConfig.Mode.INTEROP ?", "return false ?")),
    /**
     * A host that has lost the statefile keeps running even if no other host can hear it. Without the statefile, it
     * should keep running only while the other hosts confirm that they hear it.
     */
    RULE_2_EXCUSES_ALL(
            edit("Lease", "deadMan.statefileExcused(heardByAllNanos(nowNanos))", "deadMan.statefileExcused(nowNanos)")),
    /**
     * While the hosts agree on who survives a fault, a host waits for its peers indefinitely. It should stop waiting
     * after a timeout. The bug also makes a host wait for a peer that is well into the next agreement, because no known
     * fault leaves two healthy hosts waiting for each other otherwise.
     */
    ROUNDS_UNLIMITED(
            edit("Rendezvous", "&& phase < Phase.FH4.ordinal();", "&& phase <= Phase.FH1.ordinal();"),
            edit("FaultHandler", "return rendezvous == Rendezvous.THIRD", "return false"),
            edit("FaultHandler", "if (rendezvous == null || fenced) {", "if (true) {")),
    /**
     * While the hosts agree on who survives a fault, a host waits forever for a peer that is already at a later step of
     * that agreement. The host should treat the peer as having completed the current step.
     */
    LATER_PHASE_BLOCKS(edit(
            "Rendezvous",
            "if (this == FIFTH) {",
            "Phase third = this == FIFTH ? Phase.FHREADY : Phase.of(second.ordinal() + 1);"
                    + " if (true) { return phase == second.ordinal() || phase == (inSecond ? third : first).ordinal(); }"
                    + " if (this == FIFTH) {")),
    /**
     * When the network splits into two equal halves, each half concludes that it survives. Exactly one half should win
     * the tie.
     */
    TIE_BROKEN_BOTH_WAYS(
            edit(
                    "SurvivalRules",
                    "boolean withBest =",
                    "if (partitionScore(view, best) / 256 == partitionScore(view, view.self) / 256) {"
                            + " return Rule1.WINNER; } boolean withBest ="),
            edit(
                    "ViewMerge",
                    "if (score <= lowestScore) {",
                    "score = score / 256 * 256 + (host == view.self ? 1 : 0); if (score <= lowestScore) {")),
    /**
     * A host that can read the statefile but cannot write to it keeps running, although the other hosts have agreed to
     * continue without it. The host should fence itself.
     */
    WINNER_OUTSIDE_ITS_RESULT(edit("SurvivalRules", "if (!inResult) {", "if (false) {")),
    /**
     * The pool accepts a joining host while the members are still agreeing on who survives a fault. The joining host
     * should have to wait until they have finished.
     */
    JOIN_ACKED_IN_FAULT_HANDLING(
            edit("JoinHandler", "boolean mayAck = !inRound && allHeard(nowNanos) &&", "boolean mayAck ="),
            edit("JoinHandler", "if (hasRestarted || isUnheard || member", "if (member")),
    /**
     * While the hosts agree on who survives a fault, a host adds peers to its list of those that it sees on the network
     * or the statefile. The list should only shrink during that time.
     */
    DOMAINS_OPEN_IN_FAULT_HANDLING(edit("Domains", "boolean mayEnter = !state.joinBlock;", "boolean mayEnter = true;")),
    /**
     * The pool immediately readmits any host that claims to be in the liveset. It should first require another member
     * to confirm that claim.
     */
    THIRD_JOIN_RULE_UNGUARDED(edit("JoinHandler", "isVouchedFor(host, seen.heardCurrent)", "true")),
    /**
     * Two hosts that join at the same time and have no network link between them never learn about each other. They
     * should learn about each other from the other members.
     */
    JOINERS_WITHOUT_A_LINK_STAY_STRANGERS(
            edit("JoinHandler", "if (notOurs == 0 || !state.online()) {", "if (true) {"),
            edit("JoinHandler", "isVouchedFor(host, seen.heardProposed)", "false")),
    /**
     * A host that is asking to become master also votes for any other host that asks. Of two such candidates, only one
     * should give way to the other.
     */
    GRANT_GIVEN_TWICE(
            edit("MasterLock", "yields = !request || host <= state.self;", "yields = true;"),
            edit(
                    "MasterLock",
                    "if (isCountedWithoutUs(holder == state.self)) {",
                    "if (request && HostSet.contains(candidates, state.self)) { return state.self; }"
                            + " if (isCountedWithoutUs(holder == state.self)) {")),
    /**
     * A host leaves the pool and disarms its watchdog while VMs are still running on it. It should refuse to leave
     * until they have stopped or moved.
     */
    DISARMED_WHILE_VMS_RUN(
            edit("CommandIntake", "return !recovery.hostsPoolVms();", "return true;"),
            edit("Lifecycle", "parts.recovery.hostsPoolVms()", "false")),
    /**
     * A host disarms its watchdog before it has durably recorded in the statefile that it has no armed watchdog. It
     * should write that record first, so that the other hosts do not count on a reset.
     */
    DISARMED_BEFORE_IT_IS_DURABLE(edit("TableRecovery", "return own.isDurablyDisarmed() &&", "return true ||")),
    /**
     * A host starts a VM before it has durably recorded in the statefile that it may be running the VM. It should write
     * that record first.
     */
    CLAIM_AFTER_START(
            edit(
                    "OwnManifest",
                    "claimed.add(claim.claim());",
                    "if (claim.state().ordinal() > 0) { claimed.add(claim.claim()); }"),
            edit("ClaimLedger", "if (!claim.isPermitDurable()) {", "if (false) {")),
    /**
     * A write that reaches the statefile late is treated as current, even if it comes from an earlier run of the host's
     * agent or newer data has already been read. Such a write should be ignored.
     */
    LATE_WRITE_BELIEVED(
            edit("Sightings", "if (!first && older) {", "if (false) {"),
            edit("RegionCache", "known == null || isOlderThanTrailer(known, host)", "known == null"),
            edit("RegionCache", "return isOlderThanTrailer(read, host) ?", "return false ?"),
            edit("RegionCache", "former != null && read.isBefore(", "false && read.isBefore("),
            edit("AssignmentFacts", "known.manifest().incarnation() == view.incarnation[host]", "true")),
    /**
     * The pool trusts an outdated copy of a host's list of VMs, although the host's heartbeat in the statefile says
     * that a newer list exists. The pool should read the newer list first.
     */
    STALE_READ_BELIEVED(
            edit("RegionCache", "known == null || isOlderThanTrailer(known, host)", "known == null"),
            edit("RegionCache", "return isOlderThanTrailer(read, host) ?", "return false ?")),
    /**
     * The pool trusts a list of VMs that an earlier run of a host's agent wrote. It should wait for the list from the
     * current run.
     */
    OLD_MANIFEST_BELIEVED(
            edit("KnownManifest", "? manifest.incarnation() < incarnation", "? false"),
            edit("AssignmentFacts", "known.manifest().incarnation() == view.incarnation[host]", "true")),
    /**
     * The pool trusts a lost host's list of VMs that was read while the host was still in the liveset. The list should
     * be read again after the host's removal, because the host may have started more VMs.
     */
    MANIFEST_READ_TOO_EARLY(edit(
            "RegionCache",
            "if (known == null || !read.countsSince(view.leftNanos[host])) {",
            "if (manifests[host] != null) { return true; } else if (known == null) {")),
    /** A host obeys an earlier master after promising to follow a newer one. It should ignore the earlier master. */
    LOWER_EPOCH_ACCEPTED(
            edit(
                    "MasterFollower",
                    "if (table.epoch() == own.promisedEpoch() && table.newerThan(last) && !isOutdated(table)) {",
                    "if (!table.equals(last)) {"),
            edit("ClaimLedger", "claim.permit().epoch() == own.promisedEpoch()", "true"),
            edit("PermitCheck", "if (permit.epoch() != promisedEpoch) {", "if (false) {")),
    /**
     * A new master assigns VMs to hosts immediately. It should wait until every member has promised to ignore earlier
     * masters.
     */
    ASSIGNED_BEFORE_ALL_PROMISED(
            edit("PromiseWatch", "return false;", "return true;"),
            edit("AssignmentFacts", "known.manifest().promisedEpoch() == table.epoch()", "true"),
            edit("AssignmentFacts", "current.manifest().promisedEpoch() == table.epoch()", "true")),
    /**
     * After an attempt to start a VM times out, the VM is assigned to another host. It should stay assigned to the
     * first host, where it may be running.
     */
    TIMED_OUT_START_GIVEN_AWAY(
            edit("VmCalls", "claim.onStartTimedOut();", "if (true) { end(claim, Answer.Kind.FAILED); yield null; }")),
    /**
     * If a host's list of VMs cannot be read from the statefile, the pool assumes that the host runs no VMs. It should
     * assume that the host may be running some.
     */
    UNREADABLE_TAKEN_AS_EMPTY(edit(
            "RegionCache",
            "RegionStatus status, Manifest manifest) {",
            "RegionStatus status, Manifest found) {"
                    + " Manifest last = manifests[host] == null ? Manifest.initial(host) : manifests[host].manifest();"
                    + " Manifest manifest = status != RegionStatus.NO_VALID_SLOT ? found : new Manifest(host,"
                    + " Math.max(last.incarnation(), trailerIncarnation[host]),"
                    + " Math.max(last.sequence(), trailerSequence[host]), last.bootIdHigh(), last.bootIdLow(),"
                    + " last.armed(), last.watchdogTimeoutMillis(), last.promisedEpoch(), last.memoryMib(),"
                    + " java.util.List.of(), java.util.List.of(), 0, false, false, java.util.List.of(), 0, false,"
                    + " false, Manifest.Fitness.FIT);")),
    /**
     * The pool restarts the VMs of a lost host even though that host's watchdog was not armed. It should wait until an
     * operator confirms that the host is off.
     */
    UNARMED_HOSTS_VMS_RESTARTED(edit("StopProof", "if (last.armed()) {", "if (true) {")),
    /**
     * A host starts a VM although the master gave the permission to an earlier run of the host's agent. The host should
     * accept only permissions given to the current run.
     */
    PERMIT_OF_ANOTHER_LIFE_OBEYED(
            edit("PermitCheck", "if (permit.incarnation() != settings.incarnation()) {", "if (false) {"),
            edit("ClaimLedger", "claim.permit().incarnation() == settings.incarnation()", "true")),
    /**
     * The master tells a host to start a VM while its previous request to start that VM is still open. It should first
     * wait for the outcome of the previous request.
     */
    ANSWER_NOT_AWAITED(edit("AssignmentFacts", "if (permit == null) {", "if (true) {")),
    /**
     * When a VM disappears from a host, the host restarts the VM at once. The host should first check whether the VM
     * has migrated to another host.
     */
    MISSING_NOT_LOOKED_FOR(edit(
            "VmLocator",
            "boolean endedHere = claim.presence.hasEndedHere();",
            "if (true) { return NOWHERE; } boolean endedHere = claim.presence.hasEndedHere();")),
    /**
     * When a VM is moved, the destination host starts the VM at once. It should wait until the source host has given up
     * the VM.
     */
    MOVED_BEFORE_THE_SOURCE_LETS_GO(edit("MoveDriver", "turn(record, view);", "assign(record, view);")),
    /**
     * An agent that restarts without a reboot forgets which VMs the previous agent process was responsible for. It
     * should take those VMs over, because they may still be running.
     */
    CLAIMS_NOT_TAKEN_OVER(edit("ClaimTakeover", "if (sameBoot) {", "if (true) { return; } if (sameBoot) {")),
    /**
     * Every master writes the pool's database of VMs to the same place in the statefile. Each should have its own
     * place, so that a delayed write from an old master cannot overwrite newer data.
     */
    ONE_MASTER_REGION(
            edit("Geometry", "host * hostBytes()", "(kind == RegionKind.MASTER ? 0 : host) * hostBytes()"),
            edit("SlotCodec", "ids.host(host).put", "ids.host(kind == RegionKind.MASTER ? 0 : host).put"),
            edit("SlotCodec", "ids.host(host).matches", "ids.host(kind == RegionKind.MASTER ? 0 : host).matches")),
    /**
     * The pool mistakes a clone of a host's machine for the original machine after a reboot. It should tell the two
     * apart, because the original may still be running VMs.
     */
    COPY_TAKEN_FOR_ITS_ORIGINAL(
            edit("MachineIdentityCheck", "if (other && ", "if (false && "),
            edit("Sightings", "beat.machine == livesetMachine[host]", "true"),
            edit("PreviousMachine", "isSame(last, isLost, view) ||", "true ||")),
    /**
     * When a clone of a hung machine boots, the original machine's VMs may be restarted at once. The pool should wait
     * until the original's watchdog has fired.
     */
    COPY_DOES_NOT_WAIT(
            edit("PreviousMachine", "return view.nowNanos - endNanos", "return true || view.nowNanos - endNanos")),
    /** A host is allowed to join although its host list or its timings differ from the pool's. It should be refused. */
    OTHER_CONFIGURATION_JOINS(
            edit(
                    "Startup",
                    "String trouble = configCheck.trouble(nowNanos, snapshot, joins());",
                    "String trouble = null;"),
            edit("Startup", "? configCheck.trouble(beat)", "? null")),
    /** A host is allowed to join although its host list differs from the pool's. It should be refused. */
    OTHER_HOSTS_JOIN(
            edit("ConfigMismatchCheck", "section.hostsDigest != 0 && section.hostsDigest != hosts", "false"),
            edit("ConfigMismatchCheck", "String stranger = snapshot.strangers[place];", "String stranger = null;"),
            edit("ConfigMismatchCheck", "beat.configDigest ^ inBeats;", "(beat.configDigest ^ inBeats) & 0xFFFF0000;")),
    /**
     * A host delays its statefile heartbeats while it reads the messages in which lost hosts explained why they fenced
     * themselves. The heartbeats should take priority.
     */
    LAST_WORDS_READ_FIRST(edit(
            "StatefileWork",
            "if (!ending && readsSinceWish >= (requests.isEmpty() ? 1 : READS_PER_WISH)) {",
            "if (!ending) {")),
    /**
     * The master accepts a new VM even though the statefile has no room to record it. The master should refuse the VM.
     */
    ROOM_ON_THE_DISK_NOT_ASKED(edit(
            "RecoveryView",
            "return diskVms > 0 ? Math.min(diskVms, settings.maxVms()) : settings.maxVms();",
            "return settings.maxVms();")),
    /**
     * A second agent in the same process fails to lock the host's state directory and, in doing so, releases the first
     * agent's lock. The first agent should keep its lock.
     */
    LOCK_GIVEN_BACK(edit("StateDirectory", "if (!TAKEN.add(real)) {", "if (!TAKEN.add(real) && false) {")),
    /**
     * If the agent is paused once while it compares its clock with the machine's clock, all later watchdog deadlines
     * come too early. The pause should affect only one deadline.
     */
    PAUSE_KEPT(edit(
            "DeadlineWatch",
            "return Math.max(aheadNanos, machine - before);",
            "aheadNanos = Math.max(aheadNanos, machine - before); return aheadNanos;")),
    /**
     * If the hypervisor's reply to a request to start a VM is lost, the host assumes that the VM did not start. It
     * should assume that the VM may be running.
     */
    LOST_ANSWER_TAKEN_FOR_A_FAILURE(edit("EmbedderCalls", "!(trouble instanceof VmNotStartedException)", "false")),
    /**
     * After a live migration, the source host gives up the VM too early. It should wait until the destination host is
     * certain to know about the VM, even if the destination has rebooted meanwhile.
     */
    DESTINATION_NOT_AWAITED(edit("VmLocator", "if (isKnown ||", "if (true ||")),
    /**
     * A restarted agent gives up a VM that the previous agent process had asked the hypervisor to start. It should keep
     * the VM for as long as that request may still succeed.
     */
    FORMER_START_FORGOTTEN(edit("ClaimTakeover", "= mayComeUp ?", "= false ?")),
    /**
     * A new agent process keeps the host running even though the previous process had decided to fence the host. It
     * should let the watchdog reset the host.
     */
    GOES_ON_AFTER_A_FENCE(edit("ResumeNotes", "note.fenced = true;", "")),
    /**
     * A new agent process takes over a running watchdog and feeds it immediately, as if the watchdog had just been
     * armed. The new process should keep the previous process's deadline until it has read that process's state from
     * the statefile.
     */
    FED_BEFORE_THE_FORMER_IS_KNOWN(
            edit("Arming", "unproven = true;", ""),
            edit(
                    "Arming",
                    "deadMan.resume(note.deadlineNanos);",
                    "deadMan.arm(nowNanos, nowNanos + timings.watchdogTimeoutNanos() / 2);")),
    /**
     * A new agent process with different timings estimates the time of the host's last statefile write from the
     * watchdog deadline that it took over, and keeps that estimate even if it is too recent. The estimate should be
     * replaced by the time of the first real write.
     */
    FORMER_TIMINGS_FORGOTTEN(edit("DeadManSwitch", "inherited ? beganNanos :", "")),
    /**
     * A reinstalled host does not catch up with the count of its agent's starts that the pool remembers, so it cannot
     * rejoin. It should store that higher count and continue from there.
     */
    LATER_START_FORGOTTEN(edit("NewerIncarnationWatch", "skipTo.accept(known);", "")),
    /**
     * Under the majority fencing policy, a host with statefile access removes a peer that other hosts can still hear.
     * It should wait until enough of the other hosts have also stopped hearing the peer.
     */
    MAJORITY_NOT_ASKED(edit("SilenceRule", "majority.isProven(host, readNanos, needed)", "true")),
    /**
     * The pool trusts a power fencer's report that a host is off, even though the host is still sending heartbeats or
     * writing to the statefile. The pool should ignore such a report.
     */
    POWER_FENCER_BELIEVED(
            edit("PowerProof", "return newest && silent ?", "return newest ?"),
            edit("PowerProof", "return askedNanos[host] -", "return true || askedNanos[host] -"),
            edit(
                    "PowerProof",
                    "&& state.seen.observedNanos[host] - answeredNanos[host] > state.timings.ioBoundNanos()",
                    "")),
    /**
     * Reproduces the <i>two winners</i> flaw of xhad, XenServer's HA daemon. A failed host is removed after a fixed
     * time, and a host that claims to be in the liveset is readmitted immediately. Removal should wait until the host's
     * watchdog must have fired, and readmission should need another member's confirmation.
     */
    TWO_WINNERS(
            Original.FIXED_WAIT,
            FED_WITHOUT_READ_BACK.edits,
            THIRD_JOIN_RULE_UNGUARDED.edits,
            List.of(edit("FaultHandler", "return state.pool.mode() == PoolConfig.Mode.INTEROP ?", "return true ?"))),
    /**
     * Reproduces the <i>late feed</i> flaw of xhad, XenServer's HA daemon. A failed host is removed after a fixed time,
     * and a host feeds its watchdog without a confirmed statefile write. Removal should wait until the host's watchdog
     * must have fired, and feeding should need a confirmed write.
     */
    LATE_FEED(Original.FIXED_WAIT, FED_WITHOUT_READ_BACK.edits, FED_WITHOUT_CAP.edits),
    /**
     * Reproduces the <i>stuck decision</i> flaw of xhad, XenServer's HA daemon. A failed host is removed after a fixed
     * time, and a host waits indefinitely for its peers to agree on who survives. Removal should wait until the failed
     * host's watchdog must have fired, and the wait for peers should time out.
     */
    STUCK_DECISION(
            Original.FIXED_WAIT,
            FED_WITHOUT_READ_BACK.edits,
            LATER_PHASE_BLOCKS.edits,
            ROUNDS_UNLIMITED.edits,
            FED_WITHOUT_CAP.edits),
    /**
     * Reproduces the <i>late loser</i> flaw of xhad, XenServer's HA daemon. A failed host is removed after a fixed
     * time, although it may keep feeding its watchdog until it learns that it must fence itself. Removal should wait
     * until the host's watchdog must have fired.
     */
    LATE_LOSER(Original.FIXED_WAIT, FED_WITHOUT_READ_BACK.edits, FED_WITHOUT_CAP.edits),
    /**
     * A host agrees to a configuration change without checking that it can use the new configuration. The host should
     * check first, and should return to the old configuration if the new one fails anyway.
     */
    AGREES_WITHOUT_A_DRY_RUN(
            edit("PoolChanges", "dryRun(next)", "null"),
            edit("ChangeRunner", "dryRun.run(next)", "null"),
            edit("Successor", "return build.apply(former);", "throw e;")),
    /**
     * A VM that is stopped because its host reboots stays down, as if an operator had shut it down. It should be
     * started again.
     */
    REBOOT_SHUTS_VMS_DOWN(edit(
            "OrderedStops",
            "hold(record, asksToWait(record) ? Hold.OFF : Hold.RESUME, view);",
            "table.put(record.withDesired(false));")),
    /**
     * When the master fails, the pool forgets which hosts are in maintenance and whether a pool shutdown was requested.
     * The next master should carry on with those requests.
     */
    INTENT_LOST_WITH_ITS_HOST(edit("MasterTable", "intent = newest.intent();", "intent = PoolIntent.NONE;")),
    /** The master ignores a VM's preferred hosts. It should restart the VM on one of them if possible. */
    PREFERENCE_IGNORED(edit("PlacementRules", "vm.attributes().hosts(Attribute.PREFER)", "0")),
    /** Editing one setting of a VM overwrites all of its settings. The other settings should stay unchanged. */
    EDIT_REPLACES_THE_VM(edit("TableEditor", "command.settings()))", "dev.liveset.recovery.table.VmSetting.ALL))")),
    /**
     * A host does not record that one of its VMs has migrated to a machine outside the pool. It should record the
     * migration, so that the pool does not start a second copy of the VM.
     */
    GONE_NOT_RECORDED(edit("LocalClaim", "presence.ending() == VmState.MIGRATED", "false")),
    /**
     * The application is told that a host was fenced, although the host left the pool or had no armed watchdog. The
     * application should be told that the host's VMs may still be running.
     */
    LEFT_REPORTED_AS_FENCED(edit(
            "FateWatch",
            "return silentHosts & fenced & (~passing | proof.lastSeenArmed()) | older;",
            "return silentHosts;")),
    /** Silence alone counts as a fence. A host without an armed watchdog should be <i>silent but unarmed</i>. */
    SILENCE_IS_A_FENCE(edit("FateWatch", "isReset ? End.WATCHDOG : End.UNARMED", "End.WATCHDOG")),
    /**
     * A new incarnation takes the previous one for fenced although the machine has not rebooted. It should compare the
     * boot ids.
     */
    RESTART_IS_A_REBOOT(edit("OwnHistory", "hasRebooted = isSameMachine &&", "hasRebooted = isSameMachine ||")),
    /** No host reads the records in the sections, so a fence is forgotten when its witnesses restart. */
    FENCES_FORGOTTEN(edit("FateWatch", "section.history.records().forEach(ledger::add);", "")),
    /**
     * A restarted agent fails to notice that the statefile was restored from a snapshot. It should compare the
     * statefile with the host's local record of the newest content seen so far.
     */
    RESTORE_NOT_NOTICED(edit("HighWaterFile", "mark = read();", "mark = new HighWaterMark();")),
    /**
     * If a lost host had no armed watchdog and ran any VM, even one that the pool does not manage, no VM in the pool
     * can start. Only the VMs that may be running on that host should be blocked.
     */
    ONE_HOST_HOLDS_UP_ALL(edit(
            "AssignmentFacts",
            "mayRun(last, vm))",
            "!(last.manifest().claims().isEmpty() && last.manifest().foreign().isEmpty()))")),
    /**
     * A host that was permanently removed from the configuration still counts when a decision needs all hosts or a
     * majority, for example to survive the loss of the statefile or to start the pool. The removed host should not
     * count.
     */
    VACANT_PLACE_COUNTS(
            edit("LivesetState", "this.counted = pool.countedHosts();", "this.counted = all;"),
            edit("Lease", "hosts = pool.countedHosts();", "hosts = pool.allHosts();"),
            edit("Lease", "(quorum.keptOut() | pool.vacantPlaces())", "quorum.keptOut()"),
            edit("Lease", "settled | vacantEntries.keptOut()", "settled")),
    /**
     * A host that left the pool cleanly cannot start the pool again while another host is dead. It should be able to do
     * so once an operator has confirmed that the dead host is off.
     */
    EXCLUDED_HOST_NEVER_FORMS(
            edit("StartCriteria", "if (besideXhad && wasExcluded) {", "if (wasExcluded) {"),
            edit("StartConfirmations", "if (!quorum.starting()", "if (true")),
    /**
     * A new agent process that takes over during a storage outage does not feed the watchdog, so the host is reset. The
     * new process should keep feeding for as long as the other hosts hear the host, as the previous process did.
     */
    SUCCESSOR_STARVES_IN_AN_OUTAGE(edit("Arming", "unproven && !inOutage", "unproven")),
    /**
     * Two machines without a hardware ID are assumed to be the same machine. They should be treated as possibly
     * different machines.
     */
    UNKNOWN_MACHINE_IS_THE_SAME(
            edit("Sightings", "&& beat.machine != 0", ""), edit("RecoveryLink", "config.machine() == 0", "false")),
    /**
     * If starting a VM throws anything other than an IOException, such as a wrapped timeout, the host assumes that the
     * VM did not start. Only a VmNotStartedException should count as proof of that.
     */
    WRAPPED_TIMEOUT_TAKEN_FOR_A_FAILURE(edit(
            "EmbedderCalls",
            "!(trouble instanceof VmNotStartedException)",
            "trouble instanceof java.io.IOException && !(trouble instanceof VmNotStartedException)")),
    /**
     * A host forwards a command to the master before its earlier commands have arrived there, so the commands can be
     * reordered. They should take effect in the order in which they were submitted.
     */
    COMMANDS_OVERTAKE(edit(
            "CommandSender", "passed.isUnderWay && passed.to == master", "passed.mayBeBegun && passed.to == master")),
    /**
     * A host without a watchdog starts a VM as soon as its claim is durable. It should first read the statefile again,
     * because it may have been paused and removed.
     */
    UNARMED_START_WITHOUT_A_READ(edit("ClaimLedger", "!usable || mayBeRemoved(claim, view)", "!usable")),
    /**
     * A host follows a decided configuration that a single section shows. It should wait for that member's next section,
     * because the first may be a late write.
     */
    DECISION_READ_ONCE(edit("SectionOrder", "order > 0 && edition == held[host]", "true")),
    /** The pool removes a silent host as soon as its watchdog timeout has passed. It should add the safety margin. */
    NO_MARGIN(edit("SilenceRule", "return watchdog + marginNanos(watchdog);", "return watchdog;")),
    /**
     * The permit of a host without a watchdog expires when that host falls silent. It should stay valid, because the
     * host may only have paused.
     */
    PERMIT_EXPIRES_UNARMED(edit("AssignmentRule", "MAY_STILL_CLAIM(true, false,", "MAY_STILL_CLAIM(true, true,")),
    /** A member allows a reboot once the master has accepted it. It should wait until its host has left the pool. */
    REBOOT_BEFORE_LEAVING(edit(
            "Drain",
            "Step step = watch.judge(now);",
            "if (forReboot) { return Step.done(); } Step step = watch.judge(now);"));

    private static final class Original {
        /** A host is removed a fixed time after the verdict, and each round waits for equal views. */
        static final List<SourceEdit> FIXED_WAIT = List.of(
                edit("SilenceRule", "if (otherProof(host) != null) {", "if (true) {"),
                edit("RemovalWait", "mayRemove = !beside ||", "mayRemove ="),
                edit("FaultHandler", "split = !consistent && SplitViews.areSettled(state)", "split = false"));
    }

    @SuppressWarnings("ImmutableEnumChecker") // The list is immutable, but has no annotation to say so.
    private final List<SourceEdit> edits;

    PlantedBug(SourceEdit... edits) {
        this.edits = List.of(edits);
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    PlantedBug(List<SourceEdit>... parts) {
        this.edits = Stream.of(parts).flatMap(List::stream).toList();
    }

    /** Returns the edits that plant the bug, in the order in which they are applied. */
    List<SourceEdit> edits() {
        return edits;
    }

    /** Returns the simulation with this bug in every host. */
    public BrokenSimulation in(Simulation sound) {
        return new BrokenSimulation(BrokenClasses.of(this), sound);
    }

    /** Returns the bug's name as a scenario writes it, such as {@code no-wait}. */
    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
