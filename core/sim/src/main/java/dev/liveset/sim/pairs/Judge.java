package dev.liveset.sim.pairs;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.internal.Phase;
import dev.liveset.sim.pairs.Wishes.Absence;
import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.PublishedState;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Watches the machines and VMs of one pair, and records the harm that the fault does not explain. */
final class Judge extends Checker {
    /** Each half of a pair may restart a VM, and so may the state before it. */
    private static final int MAX_STARTS = 3;

    /** A host that keeps resetting itself is kept out for a day. */
    private static final int QUARANTINE_RESETS = 5;

    private final Wishes wishes;
    private final long limitNanos;
    private final Map<Harm, String> harms = new EnumMap<>(Harm.class);
    private final Map<VmId, SimHost> homes = new HashMap<>();
    private final Map<VmId, Long> downNanos = new HashMap<>();
    private final Map<VmId, Integer> starts = new HashMap<>();
    private final List<Integer> resets = new ArrayList<>();
    private final Circumstances circumstances;
    private final Map<Harm, Set<Circumstance>> atHarm = new EnumMap<>(Harm.class);

    private Half fault = new Half(Fault.NOTHING, Half.POOL);
    /** The host that the pool takes for the faulty one. That can be the healthy end of a lossy link. */
    private int blamed = Half.POOL;

    private Fault.Cost cost = Fault.Cost.NOTHING;
    private boolean faultLasts;
    /** How often the host with the fault has been reset. */
    private int ownResets;

    private long longestDownNanos;

    Judge(SimPool pool, Wishes wishes, long limitNanos) {
        super(pool);
        this.wishes = wishes;
        this.limitNanos = limitNanos;
        circumstances = new Circumstances(pool);
    }

    void onFault(Half begun, Fault.Cost mayCost) {
        fault = begun;
        blamed = begun.host();
        cost = mayCost;
        faultLasts = true;
        circumstances.onFault();
    }

    void onRepair() {
        faultLasts = false;
    }

    /** From now on, the fault excuses nothing. */
    void onHealed() {
        cost = Fault.Cost.NOTHING;
    }

    private boolean suffers(SimHost host, Fault.Cost loss) {
        return cost == loss && (blamed == Half.POOL || blamed == host.index());
    }

    /** Whether the host should be in the pool now. */
    private boolean isExpected(SimHost host) {
        boolean isHit = suffers(host, Fault.Cost.HOST) || cost == Fault.Cost.DELAY && fault.host() == host.index();
        return wishes.wants(host) && !(isHit && (faultLasts || ownResets >= QUARANTINE_RESETS));
    }

    private boolean isFitForVms(SimHost host) {
        return isExpected(host) && !(faultLasts && suffers(host, Fault.Cost.VM));
    }

    boolean hasHostForVms() {
        return pool.hosts().stream().anyMatch(this::isFitForVms);
    }

    /** Returns the last host that should be in the pool now. There must be one. */
    SimHost healthyHost() {
        return pool.hosts().stream()
                .filter(this::isExpected)
                .reduce((one, next) -> next)
                .orElseThrow();
    }

    private boolean mayDelayStarts() {
        return faultLasts && cost == Fault.Cost.DELAY;
    }

    @Override
    public void onHostDied(SimHost host, String cause) {
        homes.values().removeIf(host::equals);
        circumstances.onDeath(host, wishes);
        wishes.set(host, Absence.SUSPENDED, false);
        if (cost == Fault.Cost.HOST && (fault.host() == Half.POOL || fault.host() == host.index())) {
            ownResets++;
            blamed = fault.host();
        } else if (wishes.hasPower(host)) {
            resets.add(host.index());
            report(Harm.RESET, host.name() + " was reset (" + cause + ")");
            if (fault.what().equals(Fault.LOSSY_CARD) && faultLasts) {
                blame(host);
            }
        }
    }

    /**
     * A pool that takes the wrong card for the bad one must go on with the other host, until that is reset for its own
     * fault. It may not take the wrong card after the right one.
     */
    private void blame(SimHost host) {
        if (ownResets > 0 && !resets.contains(fault.host())) {
            resets.add(fault.host());
        }
        blamed = host.index();
    }

    @Override
    public void onVmStarted(VmInstance instance) {
        onVmEnded(instance.vm());
        if (starts.merge(instance.vm(), 1, Integer::sum) > MAX_STARTS) {
            report(Harm.VM_STOPPED, name(instance.vm()) + " was started more than " + MAX_STARTS + " times");
        }
    }

    @Override
    public void onVmMoved(VmInstance instance) {
        homes.put(instance.vm(), pool.host(instance.host()));
        circumstances.onArrival(instance.vm(), instance.host());
    }

    private void onVmEnded(VmId vm) {
        SimHost home = homes.remove(vm);
        if (home != null
                && !wishes.takeAllowedStop(vm)
                && wishes.keeps(vm)
                && pool.otherHands().movesLive()
                && !wishes.is(home, Absence.SHUTTING_DOWN)
                && !suffers(home, Fault.Cost.VM)
                && !suffers(home, Fault.Cost.HOST)) {
            report(Harm.VM_STOPPED, name(vm) + " was stopped on " + home.name());
        }
    }

    /** Accounts for the time that has passed. A VM's time runs while a healthy machine is up and could start it. */
    void look(long passedNanos) {
        circumstances.look(wishes);
        boolean canStart =
                !mayDelayStarts() && pool.hosts().stream().anyMatch(host -> host.isUp() && isFitForVms(host));
        for (VmId vm : wishes.allVms()) {
            SimHost host = hostOf(vm);
            if (host == null) {
                onVmEnded(vm);
            } else {
                homes.put(vm, host);
            }
            long down = host == null && wishes.wants(vm) && canStart ? downNanos.getOrDefault(vm, 0L) + passedNanos : 0;
            downNanos.put(vm, down);
            longestDownNanos = Math.max(longestDownNanos, down);
            if (down > limitNanos) {
                report(Harm.VM_DOWN, name(vm) + " is still down after " + limitNanos / Pace.SECOND + " s");
                if (!circumstances.hasDiedAtArrival(vm)) {
                    atHarm.get(Harm.VM_DOWN).remove(Circumstance.DIED_AT_ARRIVAL);
                }
            }
        }
    }

    private SimHost hostOf(VmId vm) {
        for (SimHost host : pool.hosts()) {
            VmInstance instance = host.hypervisor().instance(vm);
            if (instance != null && pool.guests().works(instance)) {
                return host;
            }
        }
        return null;
    }

    boolean isAnyVmDown() {
        return hasHostForVms()
                && !mayDelayStarts()
                && wishes.allVms().stream().anyMatch(vm -> wishes.wants(vm) && hostOf(vm) == null);
    }

    /** Returns a host that should be in one calm liveset with all online hosts and a master but is not, or null. */
    SimHost unsettledHost() {
        long online = HostSet.EMPTY;
        for (SimHost host : pool.hosts()) {
            online |= host.isOnline() ? HostSet.of(host.index()) : HostSet.EMPTY;
        }
        for (SimHost host : pool.hosts()) {
            PublishedState shown = host.published();
            boolean isCalm = host.isOnline()
                    && !host.standsStill()
                    && shown.liveset == online
                    && shown.phase == Phase.STARTED.ordinal()
                    && (faultLasts || !shown.sr2 && HostSet.isSubset(online, shown.hbdomain & shown.sfdomain))
                    && host.process().master() >= 0;
            if (isExpected(host) && !isCalm) {
                return host;
            }
        }
        return null;
    }

    private String name(VmId vm) {
        return "VM " + pool.log().vmName(vm);
    }

    void report(Harm harm, String sentence) {
        if (harms.putIfAbsent(harm, sentence) == null) {
            atHarm.put(harm, circumstances.around(fault));
            pool.log().add(-1, () -> "HARM " + harm.word() + ": " + sentence);
        }
    }

    Map<Harm, String> harms() {
        return harms;
    }

    Map<Harm, Set<Circumstance>> circumstances() {
        return atHarm;
    }

    List<Integer> resets() {
        return List.copyOf(resets);
    }

    long longestDownNanos() {
        return longestDownNanos;
    }
}
