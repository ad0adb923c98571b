package dev.liveset.sim.stories;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Verb;
import dev.liveset.sim.parts.BitRot;
import dev.liveset.sim.parts.SimNetwork;
import dev.liveset.sim.parts.StorageLink;
import dev.liveset.sim.world.SimGuests;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimHypervisor.CallKind;
import dev.liveset.sim.world.SimPool;
import java.util.stream.Stream;

/** Starts ({@code +1}) and ends ({@code -1}) the faults that have a duration. */
public final class TransientFaults {
    private static final long MILLI = 1_000_000L;
    private static final long KIB = 1024L;

    /** One direction of a link to be cut. */
    private interface Cut {
        void between(int from, int to);
    }

    private final SimPool pool;
    private final SimNetwork network;
    private final MountedCopies copies;

    public TransientFaults(SimPool pool) {
        this.pool = pool;
        this.network = pool.network();
        this.copies = new MountedCopies(pool);
    }

    public void change(SimAction action, int change) {
        if (action.verb().isGuestFault()) {
            VmId vm = action.verb().shape().number ? SimAction.vm(action.number()) : null;
            pool.guests().change(SimGuests.Kind.valueOf(action.verb().name()), vm, action.host(), change);
            return;
        }
        double chance = change * action.number() / 100.0;
        switch (action.verb()) {
            case CUT_NETWORK -> {
                network.unplug(action.host(), change);
                host(action).linkChanged();
            }
            case PULL_CABLE -> {
                network.unplug(action.host(), networkOf(action), change);
                host(action).linkChanged();
            }
            case CUT_LINK -> {
                network.cut(action.host(), action.other(), change);
                network.cut(action.other(), action.host(), change);
            }
            case CUT_LINK_ON -> {
                network.cut(action.host(), action.other(), networkOf(action), change);
                network.cut(action.other(), action.host(), networkOf(action), change);
            }
            case CUT_ONE_WAY -> network.cut(action.host(), action.other(), change);
            case CUT_ONE_WAY_ON -> network.cut(action.host(), action.other(), networkOf(action), change);
            case SPLIT -> acrossSplit(action.set(), (from, to) -> network.cut(from, to, change));
            case SPLIT_ON -> acrossSplit(action.set(), (from, to) -> network.cut(from, to, networkOf(action), change));
            case CUT_ALL_LINKS ->
                pool.hosts().forEach(host -> {
                    network.unplug(host.index(), change);
                    host.linkChanged();
                });
            case MUTE_SWITCH -> everywhere((from, to) -> network.cut(from, to, change));
            case LOSE_NETWORK -> everywhere((from, to) -> network.cut(from, to, networkOf(action), change));
            case LOSE_PACKETS -> network.loseMore(chance);
            case LOSE_ON_LINK -> {
                network.loseMore(action.host(), action.other(), change * action.number());
                network.loseMore(action.other(), action.host(), change * action.number());
            }
            case LOSE_ON_CARD, LOSE_SENT, LOSE_RECEIVED -> loseOnCard(action, change * action.number());
            case DELAY_PACKETS -> network.delayMore(MILLI * change * action.number());
            case REPEAT_PACKETS -> network.repeatMore(chance);
            case CORRUPT_PACKETS -> network.corruptMore(chance);
            default -> changeHost(action, change);
        }
    }

    private void loseOnCard(SimAction action, int percent) {
        everywhere((from, to) -> {
            if (from == action.host() && action.verb() != Verb.LOSE_RECEIVED
                    || to == action.host() && action.verb() != Verb.LOSE_SENT) {
                network.loseMore(from, to, percent);
            }
        });
    }

    private void changeHost(SimAction action, int change) {
        switch (action.verb()) {
            case HANG_STORAGE -> host(action).storage().hang(change);
            case FAIL_STORAGE -> host(action).storage().fail(change);
            case SLOW_STORAGE -> host(action).storage().slow(change);
            case STORAGE_LATENCY -> links(action).forEach(link -> link.addLatency(MILLI * change * action.number()));
            case RANDOM_LATENCY ->
                links(action).forEach(link -> link.addRandomLatency(MILLI * change * action.number()));
            case HANG_ALL_STORAGE -> pool.hosts().forEach(host -> host.storage().hang(change));
            case FAIL_ALL_STORAGE -> pool.hosts().forEach(host -> host.storage().fail(change));
            case UNMOUNT -> links(action).forEach(link -> link.mount().unmount(change));
            case HANG_HANDLE -> host(action).storage().mount().hold(change);
            case MOUNT_REPLICA, MOUNT_FOLLOWER, MOUNT_SNAPSHOT, MOUNT_MIRROR -> copies.change(action, change);
            case FAIL_REGIONS -> links(action).forEach(link -> link.failRegions(change));
            case LATE_GOODBYE -> host(action).storage().delayGoodbye(change);
            case TEAR_WRITES -> host(action).storage().tear(change);
            case DELAY_WRITES -> host(action).storage().delay(change);
            case LOSE_WRITES -> host(action).storage().lose(change);
            case STALE_READS -> host(action).storage().stale(pool.disk(), change);
            case TRUNCATE_DISK -> pool.hosts().forEach(host -> host.storage().truncate(action.number() * KIB, change));
            case BLIND -> host(action).storage().blind(BitRot.sectionOffset(action.other()), change);
            case DEAD_BLOCK -> pool.disk().killBlock(BitRot.sectionOffset(action.host()), change);
            case HANG_CALLS -> host(action).hypervisor().hang(change);
            case SLOW_CALLS -> host(action).hypervisor().slow(change);
            case FAIL_CALLS -> host(action).hypervisor().fail(change);
            case THROW_STARTS -> host(action).hypervisor().fail(CallKind.START, change);
            case THROW_STOPS -> host(action).hypervisor().fail(CallKind.STOP, change);
            case THROW_MIGRATIONS -> host(action).hypervisor().fail(CallKind.MIGRATE, change);
            case THROW_LISTINGS -> host(action).hypervisor().fail(CallKind.LIST, change);
            case BLOCK_HEALTH -> host(action).health().block(change);
            case REPLACE_GLOBAL -> pool.statefileSwap().replaceGlobal(change);
            case FAIL_HEALTH -> host(action).health().fail(change);
            case HANG_HEALTH -> host(action).health().hang(change);
            case CUT_WITNESS -> pool.witness().cut(action.host(), change);
            case LOSE_WITNESS -> pool.witness().lose(change);
            case HANG_POWER -> pool.power().hang(action.host(), change);
            case REFUSE_POWER -> pool.power().refuse(action.host(), change);
            case LIE_POWER -> pool.power().lie(action.host(), change);
            case CYCLE_POWER -> pool.power().cycle(action.host(), change);
            case WATCHDOG_EARLY -> host(action).watchdog().early(change);
            case LOSE_WATCHDOG -> host(action).watchdog().lose(change);
            case MISCONFIGURE -> host(action).givenConfig().misconfigure(change);
            case OTHER_HOSTS -> host(action).givenConfig().changeHosts(change);
            case OTHER_TIMINGS -> host(action).givenConfig().changeTimings(change);
            case LAST_RELEASE -> host(action).givenConfig().installLastRelease(change);
            case OLDER_RELEASE -> host(action).givenConfig().installOlderRelease(change);
            case NO_GOODBYE -> host(action).givenConfig().loseGoodbyes(change);
            case FILL_LOCAL_DISK -> host(action).files().fill(change);
            case FAIL_LOCAL_DISK -> host(action).files().fail(change);
            case LOSE_ANSWERS -> host(action).hypervisor().loseAnswers(change);
            case REFUSE_CHANGES -> host(action).givenConfig().refuseChanges(change);
            case FAIL_NEXT_AGENT -> host(action).givenConfig().failNextAgent(change);
            case WATCHDOG_LATE -> host(action).watchdog().late(change);
            default -> throw new IllegalArgumentException(action.verb() + " is not handled as a transient fault");
        }
    }

    private SimHost host(SimAction action) {
        return pool.host(action.host());
    }

    private Stream<StorageLink> links(SimAction action) {
        return pool.hosts().stream()
                .filter(host -> HostSet.contains(action.set(), host.index()))
                .map(SimHost::storage);
    }

    private int networkOf(SimAction action) {
        int networks = pool.settings().networks();
        if (action.number() < 1 || action.number() > networks) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "There is no network " + action.number() + " in this simulation; it has " + networks + ".");
        }
        return action.number() - 1;
    }

    private void acrossSplit(long set, Cut cut) {
        everywhere((from, to) -> {
            if (HostSet.contains(set, from) != HostSet.contains(set, to)) {
                cut.between(from, to);
            }
        });
    }

    private void everywhere(Cut cut) {
        for (int from = 0; from < pool.hosts().size(); from++) {
            for (int to = 0; to < pool.hosts().size(); to++) {
                cut.between(from, to);
            }
        }
    }
}
