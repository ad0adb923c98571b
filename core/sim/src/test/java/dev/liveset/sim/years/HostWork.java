package dev.liveset.sim.years;

import dev.liveset.answers.Refusal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Patcher;
import dev.liveset.member.Problem;
import dev.liveset.member.RestartRisk;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdateProgress;
import dev.liveset.member.UpdateResult;
import dev.liveset.sim.KitPatcher;
import dev.liveset.sim.ManifestWrites;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Finding.Kind;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Wish;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** The episodes of planned work on hosts. */
record HostWork(TestPool kit, Site site, Judge judge, Operator operator) {
    /** A night in a larger pool ends after this many hosts, because it is slow to simulate. */
    private static final int MOST_IN_TURN = 3;

    /** Rule E7's ten minutes. The host needs two reads before it begins to count, and a write to say that they are over. */
    private static final Duration LATE_WRITE = Duration.ofMinutes(10).plusSeconds(20);

    private List<TestHost> someHosts() {
        List<TestHost> hosts = new ArrayList<>(site.presentHosts());
        Collections.rotate(hosts, operator.between(0, hosts.size()));
        return hosts.subList(0, Math.min(hosts.size(), MOST_IN_TURN));
    }

    boolean canSpare(TestHost host) {
        List<String> others = new ArrayList<>(site.now().hostsThatTakeVms());
        others.remove(host.name());
        return !others.isEmpty() && site.now().hasRoomOn(others);
    }

    private void forSome(Consumer<TestHost> work) {
        for (TestHost host : someHosts()) {
            if (canSpare(host)) {
                work.accept(host);
            }
        }
    }

    void patchNight() {
        List<UUID> hosts =
                someHosts().stream().filter(this::canSpare).map(TestHost::id).toList();
        if (hosts.isEmpty()) {
            return;
        }
        Patcher patcher = new KitPatcher(kit, host -> operator.pass(operator.between(5, 60)), host -> {
            operator.switchOff(host);
            operator.powerOn(host);
        });
        RollingUpdate update =
                RollingUpdate.of(kit.client(), patcher).hosts(hosts).onProgress(this::expect);
        UpdateResult result = (site.has(Fact.TARGET_CHOSEN) ? update.anyway() : update).run();
        if (result.outcome() != UpdateResult.Outcome.DONE) {
            judge.require(false, Kind.NEEDLESS_REFUSAL, "pool update", result.sentence());
            throw new Operator.Stuck();
        }
    }

    private void expect(UpdateProgress news) {
        kit.note("update: " + news);
        TestHost host = kit.host(news.host().id());
        if (news.detail().isEmpty()) {
            switch (news.stage()) {
                case EMPTYING -> {
                    operator.willLeave(host, Absence.MAINTENANCE);
                    judge.expectEvent(JournalEvent.Type.HOST_MAINTENANCE, host.id());
                }
                case RETURNING -> judge.expectEvent(JournalEvent.Type.HOST_JOINED, host.id());
                case CHECKING -> operator.awaitOnline(host);
                default -> {}
            }
        }
    }

    void reboots() {
        forSome(host -> {
            operator.willLeave(host, Absence.SHUTDOWN);
            judge.expectEvent(JournalEvent.Type.HOST_LEFT, host.id());
            operator.switchOff(host);
            operator.powerOn(host);
            operator.awaitReturn(host);
        });
    }

    /** A host stays in maintenance, or switched off, for more than an hour. */
    void forgottenHost() {
        TestHost host = operator.any(site.presentHosts());
        if (!canSpare(host)) {
            return;
        }
        boolean isMaintenance = operator.oneIn(2);
        if (isMaintenance) {
            operator.enterMaintenance(host);
        } else {
            operator.willLeave(host, Absence.SHUTDOWN);
            operator.switchOff(host);
        }
        judge.expectPage("an hour's absence", Duration.ofMinutes(62), alert -> true);
        operator.pass(63 * 60);
        if (isMaintenance) {
            operator.endMaintenance(host);
        } else {
            operator.powerOn(host);
            operator.awaitReturn(host);
        }
    }

    /** Plays an episode while a host is in maintenance. */
    void duringMaintenance(TestHost host, Runnable episode) {
        boolean losesProtection = site.presentHosts().size() == 2
                && site.guests(Wish.RUN).stream()
                        .anyMatch(guest -> guest.isProtected() && guest.kind() != Guest.Kind.PINNED);
        if (losesProtection && site.has(Fact.TARGET_CHOSEN)) {
            judge.expectPage(
                    "a chosen target", Duration.ofMinutes(5), alert -> alert.code() == Problem.Code.OVERCOMMITTED);
        }
        operator.enterMaintenance(host);
        operator.pass(operator.between(30, 90));
        judge.require(
                !losesProtection
                        || operator.view().problems().stream()
                                .anyMatch(problem -> problem.code() == Problem.Code.OVERCOMMITTED),
                Kind.MISSING_PROBLEM,
                Problem.Code.OVERCOMMITTED,
                "the status does not say that the only host is unprotected");
        episode.run();
        operator.awaitRest();
        operator.pass(operator.between(30, 60));
        operator.powerOn(host);
        operator.endMaintenance(host);
    }

    void daemonUpgrade() {
        for (TestHost host : someHosts()) {
            if (!canSpare(host)) {
                continue;
            }
            awaitNoRisk(host);
            boolean suspends = operator.oneIn(4);
            site.set(host, suspends ? Absence.SUSPENSION : Absence.HAND_OVER);
            operator.must(
                    suspends ? "suspend" : "hand over",
                    suspends ? host.member().suspend() : host.member().handOver());
            operator.pass(suspends ? operator.between(5, 120) : operator.between(1, 3));
            operator.powerOn(host);
            operator.awaitOnline(host);
        }
    }

    /** A risk may last a minute. Only that of rule E7 lasts longer: ten minutes from a write that has really failed. */
    void awaitNoRisk(TestHost host) {
        operator.within(60, () -> risksOf(host).isEmpty());
        RestartRisk lateWrite =
                new RestartRisk(Refusal.WRITE_MAY_LAND.of(host.name()).sentence(), false);
        List<RestartRisk> risks = risksOf(host);
        while (risks.equals(List.of(lateWrite)) && mayWriteStillLand(host)) {
            operator.pass(1);
            risks = risksOf(host);
        }
        judge.require(risks.isEmpty(), Kind.NEEDLESS_REFUSAL, "upgrade", risks);
    }

    private static boolean mayWriteStillLand(TestHost host) {
        return ManifestWrites.sinceLastFailure(host)
                .filter(age -> age.compareTo(LATE_WRITE) <= 0)
                .isPresent();
    }

    private List<RestartRisk> risksOf(TestHost host) {
        return kit.await(host.member().restartRisks(host.id()));
    }

    void addHost() {
        site.set(Fact.CHANGING, true);
        TestHost host = kit.newMachine();
        site.set(host, Absence.NEW);
        judge.expectEvent(JournalEvent.Type.HOST_ADDED, host.id());
        judge.expectEvent(JournalEvent.Type.HOST_JOINED, host.id());
        operator.must("host add", operator.member().admit(host.id(), host.name()));
        site.set(Fact.CHANGING, false);
        operator.pass(operator.between(0, 120));
        operator.powerOn(host);
        operator.awaitOnline(host);
    }

    void replaceHost() {
        TestHost host = operator.any(site.presentHosts());
        if (!canSpare(host)) {
            return;
        }
        operator.enterMaintenance(host);
        operator.switchOff(host);
        host.replaceMachine();
        operator.pass(operator.between(30, 180));
        site.set(Fact.CHANGING, true);
        operator.must("host replace", operator.member().replace(host.id(), host.name()));
        site.set(Fact.CHANGING, false);
        operator.powerOn(host);
        operator.awaitReturn(host);
    }

    void removeHost() {
        TestHost host = operator.any(site.presentHosts());
        List<String> rest = new ArrayList<>(site.now().hostsThatTakeVms());
        rest.remove(host.name());
        if (!site.now().toleratesAFailure(rest)) {
            return;
        }
        for (Moment.Vm vm : site.now().vms()) {
            if (vm.wish() != Wish.REMOVE && rest.stream().noneMatch(vm.guest()::mayRunOn)) {
                if (vm.runs()) {
                    operator.stop(vm.guest());
                }
                operator.pass(10);
                operator.remove(vm.guest());
            }
        }
        operator.enterMaintenance(host);
        operator.switchOff(host);
        operator.pass(operator.between(10, 60));
        site.set(Fact.CHANGING, true);
        judge.expectEvent(JournalEvent.Type.HOST_REMOVED, host.id());
        site.set(host, Absence.REMOVED);
        operator.must("host remove", operator.member().eject(host.id()));
        site.set(Fact.CHANGING, false);
    }
}
