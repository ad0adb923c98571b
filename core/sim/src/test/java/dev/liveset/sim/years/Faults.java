package dev.liveset.sim.years;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Moment.Defect;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import dev.liveset.sim.years.Moment.Wish;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The episodes in which something fails, with the alerts that each must raise. All are within the fault model. */
record Faults(TestPool kit, Site site, Judge judge, Operator operator, Set<Guest> locked) {
    /** The journal needs up to fifteen seconds to raise a problem, and as long to replace its cause. */
    private static final Duration TO_RAISE = Duration.ofSeconds(35);

    void nasReboot() {
        boolean turnsHaOff = operator.oneIn(3);
        if (turnsHaOff) {
            operator.turnHaOff();
        } else {
            operator.await(
                    "the status no longer warns of a storage outage",
                    () -> operator.view().problems().stream()
                            .noneMatch(problem -> problem.code() == Problem.Code.OUTAGE_NOT_TOLERATED));
        }
        String verb = operator.oneIn(2) ? "hang-all-storage" : "fail-all-storage";
        outage(verb, Fact.STORAGE_DOWN, Problem.Code.POOL_LOST_STATEFILE);
        if (turnsHaOff) {
            operator.turnHaOn();
        }
    }

    void switchReboot() {
        outage("cut-all-links", Fact.NETWORK_DOWN, Problem.Code.POOL_LOST_NETWORK);
    }

    private void outage(String verb, Fact fact, Problem.Code code) {
        int seconds = operator.between(20, 240);
        Duration toPage = site.timeout().plus(TO_RAISE);
        // A single host cannot tell its own path from the storage, and has no peers to miss.
        if (seconds >= toPage.toSeconds() && site.presentHosts().size() > 1) {
            judge.expectPage(code.name(), toPage, alert -> alert.code() == code);
        }
        site.set(fact, true);
        kit.play(verb + " for " + seconds);
        operator.pass(seconds);
        site.set(fact, false);
        operator.pass(site.timeout().toSeconds());
    }

    private Optional<Guest> anyRunning() {
        List<Guest> running = site.presentHosts().stream()
                .flatMap(host -> site.guestsOn(host).stream())
                .toList();
        return running.isEmpty() ? Optional.empty() : Optional.of(operator.any(running));
    }

    void guestCrash() {
        anyRunning().ifPresent(this::crash);
    }

    private void crash(Guest guest) {
        judge.allowBoot(guest);
        judge.expectEvent(JournalEvent.Type.VM_DOWN, guest.id());
        if (guest.isProtected()) {
            judge.expectPage("a guest's crash", TO_RAISE, alert -> alert.vm().equals(Optional.of(guest.id())));
        }
        kit.hostOf(guest.id()).orElseThrow().crashVm(guest.id());
        site.set(guest, Harm.CRASHED);
    }

    /** A guest crashes, and a backup program takes the lock on its disk before it has restarted. */
    void lockedDisk() {
        anyRunning().filter(Guest::isProtected).ifPresent(guest -> {
            locked.add(guest);
            judge.expectPage(
                    "a locked disk",
                    TO_RAISE.plusSeconds(10),
                    alert -> alert.code() == Problem.Code.VM_DISK_LOCKED
                            || alert.message().contains(SiteHypervisor.LOCK_ERROR));
            crash(guest);
            operator.pass(operator.between(50, 120));
            locked.remove(guest);
        });
    }

    private void lose(TestHost host, Defect defect) {
        site.fail(host, defect);
        judge.expectEvent(JournalEvent.Type.HOST_FAILED, host.id());
        for (Guest guest : site.guestsOn(host)) {
            judge.allowBoot(guest);
            judge.expectEvent(JournalEvent.Type.VM_LOST, guest.id());
        }
    }

    /** A host loses power. It boots at once, or after a repair. */
    void hostDeath() {
        if (site.presentHosts().size() < 2) {
            return;
        }
        TestHost host = operator.any(site.presentHosts());
        lose(host, Defect.POWER);
        expectFailurePage(host, Duration.ZERO);
        kit.play("lose-host " + host.name());
        operator.pass(operator.oneIn(3) ? 1 : operator.between(60, 300));
        operator.powerOn(host);
        operator.awaitOnline(host);
    }

    private void expectFailurePage(TestHost host, Duration untilItDies) {
        judge.expectPage(
                "a host's failure",
                untilItDies.plus(site.removal()).plus(TO_RAISE),
                alert -> alert.alertName().equals("HA_HOST_FAILED")
                        && alert.host().equals(Optional.of(host.id())));
    }

    /** A host loses its network or its storage, and fences itself. Two hosts cannot always tell which is at fault. */
    void hostCutOff() {
        if (site.presentHosts().size() < 3) {
            return;
        }
        TestHost host = operator.any(site.presentHosts());
        boolean isCable = operator.oneIn(2);
        Duration grace = site.grace();
        lose(host, isCable ? Defect.CABLE : Defect.STORAGE_PATH);
        judge.allowFence(host);
        expectFailurePage(host, grace);
        long seconds = grace.toSeconds() + operator.between(60, 200);
        kit.play((isCable ? "cut-network " : "fail-storage ") + host.name() + " for " + seconds);
        operator.pass(seconds);
        operator.awaitOnline(host);
    }

    /** A host dies while HA is off, so the operator confirms that before turning HA on. */
    void deathWithoutHa() {
        if (site.presentHosts().size() < 2) {
            return;
        }
        TestHost host = operator.any(site.presentHosts());
        operator.turnHaOff();
        operator.pass(operator.between(10, 30));
        lose(host, Defect.POWER);
        expectFailurePage(host, Duration.ZERO);
        kit.play("lose-host " + host.name());
        operator.pass(site.removal().plus(TO_RAISE).toSeconds());
        operator.must("confirm-dead", operator.operations().confirmOff(host.id()));
        operator.powerOn(host);
        operator.awaitOnline(host);
        operator.turnHaOn();
    }

    void hypervisorHang() {
        TestHost host = operator.any(site.presentHosts());
        int seconds = operator.between(90, 150);
        site.set(host, Defect.HYPERVISOR);
        judge.expectPage(
                "a silent hypervisor",
                Duration.ofSeconds(seconds),
                alert -> alert.kind().endsWith("hypervisor") && alert.host().equals(Optional.of(host.id())));
        kit.play("throw-listings " + host.name() + " for " + seconds);
        operator.pass(seconds);
        site.set(host, Defect.NONE);
    }

    /** All machines lose power, and the storage may come back after them. */
    void blackout() {
        List<TestHost> present = site.presentHosts();
        site.set(Fact.BLACKOUT, true);
        present.forEach(host -> lose(host, Defect.POWER));
        site.guests(Wish.RUN).forEach(judge::allowBoot);
        kit.play(site.hosts().stream().map(host -> "lose-host " + host.name()).toArray(String[]::new));
        operator.pass(operator.between(10, 600));
        judge.expectPage("a blackout", Duration.ofMinutes(15), alert -> alert.code() == Problem.Code.POOL_WAS_DOWN);
        int storageSeconds = operator.oneIn(2) ? operator.between(60, 180) : 0;
        if (storageSeconds > 0) {
            site.set(Fact.STORAGE_DOWN, true);
            kit.play("fail-all-storage for " + storageSeconds);
        }
        site.hosts().forEach(operator::powerOn);
        operator.pass(storageSeconds);
        site.set(Fact.STORAGE_DOWN, false);
        present.forEach(operator::awaitOnline);
        site.set(Fact.BLACKOUT, false);
    }
}
