package dev.liveset.daemon.status;

import dev.liveset.ShellWords;
import dev.liveset.Timings;
import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolPicture.VmState;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.ToldOfVm;
import dev.liveset.runtime.ToldVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Finds the problems in a {@link PoolPicture}, most serious first. */
public final class Troubles {

    /** How {@link Trouble#about} begins for a VM that does not run. */
    static final String ABOUT_A_VM = "VM ";

    private final PoolPicture picture;
    private final StatusTimestamps timestamps;
    private final IntFunction<List<ToldVerdict>> verdicts;
    private final List<Trouble> found = new ArrayList<>();

    private Troubles(PoolPicture picture, StatusTimestamps timestamps, IntFunction<List<ToldVerdict>> verdicts) {
        this.picture = picture;
        this.timestamps = timestamps;
        this.verdicts = verdicts;
    }

    /** @param verdicts what was decided about a host, the newest first */
    public static List<Trouble> in(
            PoolPicture picture, StatusTimestamps timestamps, IntFunction<List<ToldVerdict>> verdicts) {
        Troubles troubles = new Troubles(picture, timestamps, verdicts);
        PoolStatus status = picture.status();
        boolean isTold = timestamps.overcommitted() != null;
        Trouble.ofDisk(status, picture.name(status.host()), timestamps.diskMillis())
                .ifPresent(troubles.found::add);
        troubles.network();
        Trouble.ofMaster(status, timestamps.masterMillis()).ifPresent(troubles.found::add);
        troubles.hosts();
        troubles.vms();
        Trouble.ofOvercommitment(status, picture.tolerates(), isTold ? timestamps.overcommittedMillis() : 0)
                .ifPresent(troubles.found::add);
        Placements.ofRacks(picture).ifPresent(troubles.found::add);
        return troubles.found;
    }

    /** Returns everything that an administrator should know: the pool's troubles, this host's own, and silent hosts. */
    public static List<Trouble> all(
            PoolPicture picture, StatusTimestamps timestamps, LivesetHost agent, long nowMillis) {
        List<Trouble> troubles = new ArrayList<>(in(picture, timestamps, agent));
        troubles.addAll(timestamps.own());
        troubles.addAll(ofNewcomers(picture, timestamps));
        troubles.addAll(ofSilence(picture, nowMillis));
        if (picture.hasDisk()) {
            troubles.addAll(new Placements(picture).brokenRules());
            troubles.addAll(GuestTroubles.ofProtection(picture));
        }
        long waiting =
                picture.table().vms().stream().filter(vm -> vm.hold().isOff()).count();
        if (picture.intent().poolOff() || waiting > 0) {
            troubles.add(ofPoolOff(waiting));
        }
        if (picture.pool().edition().isUnderWay()) {
            troubles.add(
                    new Trouble(
                            "change",
                            "LIVESET",
                            0,
                            "A change of the timings, the policy or the statefile is in progress.",
                            "Do not touch the storage until it is complete. If the command was interrupted, run it again on any host."));
        }
        return troubles;
    }

    /** Returns the new hosts that still have time to start. They are shown, but raise no alert. */
    static List<Trouble> ofNewcomers(PoolPicture picture, StatusTimestamps timestamps) {
        return picture.hosts().stream()
                .filter(host -> !picture.isIn(host)
                        && !picture.isOff(host)
                        && timestamps.isExpected(host, picture.pool().timings()))
                .map(picture::name)
                .map(name -> new Trouble(
                        "new " + name,
                        "",
                        0,
                        name + " is new, and has not joined the pool yet.",
                        "Start Liveset on " + name + ", unless it is already starting."))
                .toList();
    }

    /** Reports that this many VMs are waiting for {@code pool on}. */
    public static Trouble ofPoolOff(long waiting) {
        return new Trouble(
                "off",
                "",
                0,
                waiting + (waiting == 1 ? " VM was" : " VMs were") + " shut down with the pool.",
                "To start them again: liveset pool on");
    }

    /** Returns the pool's troubles, explained by the verdicts that the agent knows. */
    public static List<Trouble> in(PoolPicture picture, StatusTimestamps timestamps, LivesetHost agent) {
        return in(picture, timestamps, host -> agent.why(picture.pool().idOf(host)));
    }

    /** Returns the liveset members that have been silent for a while on either channel, but are not removed yet. */
    public static List<Trouble> ofSilence(PoolPicture picture, long nowMillis) {
        Timings timings = picture.pool().timings();

        List<Trouble> silent = new ArrayList<>();
        for (int host = 0; host < picture.reports().size(); host++) {
            int unheard = picture.heartbeatAgeMillis(host);
            int unseen = picture.status().statefileAccess() ? picture.statefileAgeMillis(host) : -1;
            boolean isMember = host != picture.status().host() && picture.isIn(host) && !picture.isOff(host);
            boolean isUnheard = PoolPicture.isLate(unheard, timings.heartbeatIntervalNanos());
            boolean isUnseen = PoolPicture.isLate(unseen, timings.statefileIntervalNanos());
            if (isMember && (isUnheard || isUnseen)) {
                String what = !isUnseen
                        ? " is not responding on the network."
                        : !isUnheard ? " has stopped writing to the statefile." : " is not responding.";
                silent.add(new Trouble(
                        "silence " + picture.name(host),
                        "",
                        nowMillis - Math.max(unheard, unseen),
                        picture.name(host) + what,
                        "Check its power, network and storage. If this continues, a host will be fenced and its"
                                + " VMs restarted."));
            }
        }
        return silent;
    }

    private void network() {
        if (timestamps.networkLostMillis() > 0) {
            add(
                    "network",
                    "HA_HEARTBEAT_APPROACHING_TIMEOUT",
                    timestamps.networkLostMillis(),
                    "The network between all hosts is down. VMs keep running, but none can be started or migrated.",
                    "Check the switch of the heartbeat network, and do not touch the storage until it works.");
        }
    }

    private void hosts() {
        for (int host : picture.hosts()) {
            if (picture.isIn(host) && !picture.isOff(host)) {
                unarmed(host);
                GuestTroubles.ofHost(picture, host).ifPresent(found::add);
            } else if (!picture.isOff(host)) {
                lost(host);
            } else if (picture.isIn(host)) {
                stuck(host);
            }
        }
    }

    private void stuck(int host) {
        List<String> staying = picture.on(host).stream()
                .filter(vm -> vm.record().hold().isStuck())
                .map(vm -> vm.record().name())
                .toList();
        String name = picture.name(host);
        if (!staying.isEmpty() && picture.intent().isInMaintenance(host)) {
            add(
                    "maintenance " + name,
                    "LIVESET",
                    0,
                    name + " is entering maintenance, but these VMs cannot migrate: " + TextTable.few(staying) + ".",
                    "Make room on other hosts, stop these VMs, or cancel the maintenance: "
                            + ShellWords.command("host", "on", name));
        }
    }

    private void unarmed(int host) {
        Manifest manifest = picture.manifest(host);
        if (manifest != null && !manifest.armed() && !manifest.haOff()) {
            found.add(Trouble.ofWatchdog(picture.name(host), timestamps.hostMillis(host)));
        }
    }

    private void lost(int host) {
        String name = picture.name(host);
        Manifest manifest = picture.manifest(host);
        if (manifest != null && manifest.incarnation() == 0) {
            timestamps.addNewcomer(host);
        }
        if (timestamps.isExpected(host, picture.pool().timings())) {
            return;
        }
        if (manifest != null && manifest.incarnation() == 0) {
            add(
                    "host " + name,
                    "HA_HOST_FAILED",
                    timestamps.hostMillis(host),
                    name + " has never joined the pool.",
                    "Start Liveset on " + name + ". If it does not join, run this there: liveset status");
            return;
        }
        boolean unfenced = manifest != null
                && !manifest.armed()
                && manifest.claims().stream().anyMatch(claim -> claim.state() != ClaimState.INCOMING)
                && !picture.isConfirmedDead(host);
        String confirm = "Its watchdog was not armed, so its VMs cannot restart yet. Make sure that it is powered"
                + " off, then confirm: " + ShellWords.command("confirm-dead", name);
        HostFailure failure =
                HostFailure.in(name, verdicts.apply(host)).stream().findFirst().orElse(null);
        if (failure == null) {
            add(
                    "host " + name,
                    "HA_HOST_FAILED",
                    timestamps.hostMillis(host),
                    name + " is offline.",
                    unfenced
                            ? confirm
                            : "Check " + name + "'s power. If it is running, run this there: liveset status");
        } else {
            found.add(new Trouble(
                    "host " + name,
                    "HA_HOST_FAILED",
                    failure.atMillis(),
                    timestamps.history().withFailover(failure.sentence(), failure),
                    unfenced ? confirm : failure.advice(),
                    failure.detail()));
        }
    }

    private void vms() {
        for (PoolPicture.Vm vm : picture.vms()) {
            VmRecord record = vm.record();
            if (record.gone()) {
                DownReason why = DownReason.gone(record);
                add("gone " + record.name(), "LIVESET", 0, "VM " + record.name() + ": " + why.why() + ".", why.toDo());
            }
            if (record.shouldRun() && !picture.hasDisk()) {
                continue; // Nothing is known about the VM without the manifests.
            }
            boolean isDown = vm.state() == VmState.DOWN || vm.state() == VmState.UNCLEAR;
            if (!record.shouldRun() || !isDown && GuestTroubles.ofVm(picture, vm) == null) {
                timestamps.runs(record.vm());
                continue;
            }
            DownReason why = DownReason.of(picture, vm);
            ToldOfVm told = timestamps.notStarted(record.vm());
            add(
                    ABOUT_A_VM + record.name(),
                    "HA_PROTECTED_VM_RESTART_FAILED",
                    told == null ? 0 : told.wallClockMillis(),
                    "VM " + why.sentence(vm),
                    why.toDo());
        }
    }

    private void add(String about, String code, long sinceMillis, String what, String toDo) {
        found.add(new Trouble(about, code, sinceMillis, what, toDo));
    }
}
