package dev.liveset.sim.years;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.PoolKeys;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Finding.Kind;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Wish;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** The episodes of planned work on VMs and on the whole pool. */
record PoolWork(TestPool kit, Site site, Judge judge, Operator operator, Random random) {
    static PoolKeys key(long number) {
        return PoolKeys.of(("the pool's key number " + number).getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a VM, unless the pool would then miss its target. */
    void addVm() {
        Moment now = site.now();
        Guest guest = Guest.draw(now.vms().size() + 1, operator.any(now.hostsThatTakeVms()), random);
        if (hasRoom(guest, guest.home())) {
            operator.add(guest);
        }
    }

    /** Whether the VM fits on that host, and leaves room for a host's failure. */
    private boolean hasRoom(Guest guest, String host) {
        Moment now = site.now();
        List<Moment.Vm> vms = new ArrayList<>(now.vms());
        vms.removeIf(vm -> vm.guest().equals(guest));
        vms.add(new Moment.Vm(guest, host, "", Wish.RUN, Moment.Harm.NONE));
        Moment then = new Moment(now.hosts(), vms, now.facts());
        return guest.mayRunOn(host)
                && then.freeGib(List.of(host)).get(host) >= 0
                && then.toleratesAFailure(now.hostsThatTakeVms());
    }

    void vmChurn() {
        for (int step = operator.between(2, 5); step > 0; step--) {
            List<Guest> running = site.presentHosts().stream()
                    .flatMap(host -> site.guestsOn(host).stream())
                    .toList();
            List<Guest> stopped = site.guests(Wish.STOP);
            int choice = operator.between(0, 5);
            if (choice == 0 && running.size() > 2) {
                operator.stop(operator.any(running));
            } else if (choice == 1 && !running.isEmpty()) {
                restart(operator.any(running));
            } else if (choice == 2 && !running.isEmpty()) {
                migrate(operator.any(running), operator.any(site.presentHosts()));
            } else if (choice == 3 && !stopped.isEmpty()) {
                operator.remove(operator.any(stopped));
            } else if (choice == 4 && !stopped.isEmpty()) {
                start(operator.any(stopped), operator.any(site.presentHosts()));
            } else {
                addVm();
            }
            operator.pass(operator.between(5, 30));
        }
    }

    private void start(Guest guest, TestHost host) {
        if (hasRoom(guest, host.name())) {
            operator.willStart(guest);
            site.place(guest);
            operator.must(
                    "vm start",
                    operator.operations().start(guest.id(), host.id()).done());
        }
    }

    private void restart(Guest guest) {
        site.set(guest, Wish.RESTART);
        judge.allowBoot(guest);
        operator.must("vm restart", operator.operations().restart(guest.id()).done());
        site.set(guest, Wish.RUN);
    }

    private void migrate(Guest guest, TestHost to) {
        if (guest.kind() == Guest.Kind.PLAIN && !site.guestsOn(to).contains(guest) && hasRoom(guest, to.name())) {
            boolean isMigrating = site.isMigrating(guest);
            CompletableFuture<CommandResult> done =
                    operator.operations().migrate(guest.id(), to.id()).done();
            // Nothing can turn an automatic migration round, so the pool may say so.
            if (!isMigrating || kit.await(done).reason() != Reason.WRONG_STATE) {
                site.place(guest);
                operator.must("vm migrate", done);
            }
        }
    }

    void keyChange() {
        if (!site.now().toleratesAFailure(site.now().hostsThatTakeVms())) {
            return;
        }
        site.set(Fact.KEY_CHANGING, true);
        site.hosts().forEach(host -> site.set(host, Absence.HAND_OVER));
        try {
            kit.changeKey(key(random.nextLong()));
        } catch (LivesetException e) {
            judge.require(false, Kind.NEEDLESS_REFUSAL, "pool change-key", e.getMessage());
            throw new Operator.Stuck();
        }
        site.hosts().forEach(operator::awaitOnline);
        site.set(Fact.KEY_CHANGING, false);
    }

    void timingsChange() {
        boolean wasPatient = site.has(Fact.PATIENT_TIMINGS);
        site.set(Fact.PATIENT_TIMINGS, true);
        site.set(Fact.CHANGING, true);
        operator.must("ha timings", operator.operations().setPool("timings", wasPatient ? site.preset() : "patient"));
        site.set(Fact.CHANGING, false);
        operator.pass(30);
        site.set(Fact.PATIENT_TIMINGS, !wasPatient);
    }

    void statefileMove() {
        StatefilePlace disk = kit.newStatefile(Year.ROOM);
        site.set(Fact.CHANGING, true);
        operator.must("ha disk", operator.member().change(now -> now.withStatefile(disk)));
        site.set(Fact.CHANGING, false);
        site.hosts().forEach(host -> host.storeStatefile(disk));
    }

    void haOffAndOn() {
        operator.turnHaOff();
        operator.pass(operator.between(10, 180));
        operator.turnHaOn();
    }

    void poolOffAndOn() {
        site.set(Fact.POOL_OFF, true);
        site.guests(Wish.RUN).forEach(judge::allowBoot);
        operator.must("pool off", operator.operations().poolOff());
        operator.pass(operator.between(20, 120));
        operator.must("pool on", operator.operations().poolOn());
        operator.awaitRest();
        site.set(Fact.POOL_OFF, false);
    }

    /** A VM that had to stop may start on a host whose own shutdown, which the pool cannot foresee, has not begun. */
    private void playSecondOfShutdown(Map<TestHost, Integer> delays, int second) {
        Map<Guest, Integer> boots = new LinkedHashMap<>();
        site.guests(Wish.RUN).forEach(guest -> boots.put(guest, kit.bootsOf(guest.id())));
        kit.play(delays.keySet().stream()
                .filter(host -> delays.get(host) == second)
                .map(host -> "switch-off " + host.name())
                .toArray(String[]::new));
        operator.pass(1);
        boots.forEach((guest, before) -> {
            if (kit.bootsOf(guest.id()) > before
                    && kit.hostOf(guest.id())
                            .filter(host -> delays.get(host) > second)
                            .isPresent()) {
                judge.allowBoot(guest);
            }
        });
    }

    /** A UPS shuts every machine down within a few seconds, and the power returns some minutes later. */
    void upsShutdown() {
        List<TestHost> present = site.presentHosts();
        site.guests(Wish.RUN).forEach(judge::allowBoot);
        present.forEach(host -> site.set(host, Absence.SHUTDOWN));
        Map<TestHost, Integer> delays = new LinkedHashMap<>();
        site.hosts().forEach(host -> delays.put(host, operator.between(0, 4)));
        for (int second = 0; second <= Collections.max(delays.values()); second++) {
            playSecondOfShutdown(delays, second);
        }
        operator.await("all machines are off", () -> site.hosts().stream().noneMatch(TestHost::isUp));
        operator.pass(operator.between(60, 600));
        kit.play(site.hosts().stream()
                .map(host -> operator.between(0, 20) + " power-on " + host.name())
                .toArray(String[]::new));
        present.forEach(operator::awaitOnline);
    }
}
