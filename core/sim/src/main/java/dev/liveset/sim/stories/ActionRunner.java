package dev.liveset.sim.stories;

import dev.liveset.HostSet;
import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.parts.BitRot;
import dev.liveset.sim.world.Exemption;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.List;

/** Applies the lines of a timeline to a pool, and ends each fault after its duration. */
public final class ActionRunner {
    private final SimPool pool;
    private final long endOfFaultsNanos;
    private final Checkers checkers;
    private final TransientFaults faults;
    private final OperatorActions operator;
    private final Expectations expectations;

    /**
     * @param endOfFaultsNanos a triggered action is skipped if it would last beyond this time
     */
    public ActionRunner(SimPool pool, Checkers checkers, long endOfFaultsNanos) {
        this.checkers = checkers;
        this.endOfFaultsNanos = endOfFaultsNanos;
        this.pool = pool;
        this.faults = new TransientFaults(pool);
        this.operator = new OperatorActions(pool);
        this.expectations = new Expectations(pool);
    }

    /** Runs the action now, or when its trigger fires. */
    public void run(SimAction action) {
        SimAction.Trigger trigger = action.trigger();
        if (trigger == null) {
            runNow(action);
        } else {
            checkers.moments().await(trigger.host(), trigger.moment(), () -> {
                long later = trigger.afterNanos();
                if (pool.queue().now() + later + action.forNanos() > endOfFaultsNanos) {
                    return;
                }
                if (later == 0) {
                    runNow(action);
                } else {
                    pool.queue().after(later, () -> runNow(action));
                }
            });
        }
    }

    private void runNow(SimAction action) {
        if (action.verb().isExpectation()) {
            expectations.check(action);
            return;
        }
        pool.log()
                .add(
                        -1,
                        () -> "# " + action.words(pool.hosts().size())
                                + (action.trigger() == null
                                        ? ""
                                        : " (" + action.trigger().words() + ")"));
        pool.tally().count("did " + action.verb().word());
        checkers.needlessReset().happens(action);
        checkers.commandsKept().happens(action);
        checkers.failoverInTime().happens(action);
        switch (action.verb()) {
            case POWER_ON -> host(action).powerOn();
            case POWER_OFF -> {
                host(action).powerOff();
                pool.queue().after(action.forNanos(), () -> host(action).powerOn());
            }
            case OUTSIDE_SCHEDULER -> OutsideScheduler.begin(pool, checkers, action.number());
            case LOSE_HOST -> host(action).powerOff();
            case LOSE_STATEFILE -> pool.editions().loseStatefile(action.forNanos());
            case RESTORE_STATEFILE -> pool.editions().restoreStatefile();
            case RESET -> host(action).die("reset");
            case RESET_IN_STEP -> host(action).dieWithinStep();
            case POWER_OFF_TOGETHER -> {
                hosts(action).forEach(SimHost::powerOff);
                pool.queue().after(action.forNanos(), () -> hosts(action).forEach(SimHost::powerOn));
            }
            case CRASH_AGENT -> host(action).crashAgent();
            case CRASH_IN_STEP -> host(action).crashWithinStep();
            case RESTART_AGENT -> host(action).restartAgent(action.forNanos());
            case RESTART_IN_STEP -> host(action).restartAgentWithinStep(action.forNanos());
            case REINSTALL -> host(action).reinstall();
            case COPY_MACHINE -> host(action).copyMachine();
            case FREEZE -> host(action).freeze(action.forNanos(), false);
            case FREEZE_IN_STEP -> host(action).freeze(action.forNanos(), true);
            case SUSPEND -> host(action).suspend(action.forNanos());
            case SUSPEND_STILL -> host(action).suspendStill(action.forNanos());
            case LOSE_MASTER_AT -> pool.masterHunt().begin(action.number());
            case BREAK_WATCHDOG -> {
                host(action).watchdog().breakDown();
                pool.tally().note(Exemption.BROKEN_WATCHDOG);
                pool.claims().claimNothing("a broken watchdog");
            }
            case STALL_READ -> host(action).storage().stallNext(false, action.forNanos());
            case STALL_WRITE -> host(action).storage().stallNext(true, action.forNanos());
            case ROT_SECTION -> pool.bitRot().section(action.host());
            case BAD_BLOCK -> pool.disk().breakBlock(BitRot.sectionOffset(action.host()));
            case ROT_REGION -> pool.bitRot().region(action.host());
            case ROT_GLOBAL -> pool.bitRot().global();
            case WIPE_GLOBAL -> pool.bitRot().wipeGlobal();
            case WIPE_MANIFEST -> {
                pool.bitRot().wipeManifest(action.host());
                pool.departures().manifestWiped(host(action), pool.changes().table());
            }
            case EXCLUDE_OFFLINE -> excludeOffline(host(action));
            case CHANGE_POLICY -> host(action).givenConfig().changePolicy();
            case REPLACE_STATEFILE -> pool.statefileSwap().replaceStatefile();
            default -> {
                if (action.verb().isFault()) {
                    passing(action);
                } else {
                    operator.run(action);
                }
            }
        }
    }

    /**
     * Sets a host's excluded flag offline. By doing so, an operator asserts that the host is off or will stop when it
     * reads the flag. A host that is running without the disk cannot read the flag, and the others would start without
     * it, so the action is skipped in that case.
     */
    private void excludeOffline(SimHost host) {
        if (host.isOnline() && !host.storage().works()) {
            pool.log().add(-1, () -> host.name() + " runs and cannot read the flag: nobody sets it");
        } else {
            pool.diskView().exclude(host.index(), pool.keys().current());
        }
    }

    private List<SimHost> hosts(SimAction action) {
        return pool.hosts().stream()
                .filter(host -> HostSet.contains(action.set(), host.index()))
                .toList();
    }

    private SimHost host(SimAction action) {
        return pool.host(action.host());
    }

    /** Starts a fault that ends after its duration. */
    private void passing(SimAction action) {
        faults.change(action, 1);
        pool.queue().after(action.forNanos(), () -> {
            pool.log().add(-1, () -> "# over: " + action.words(pool.hosts().size()));
            faults.change(action, -1);
        });
    }
}
