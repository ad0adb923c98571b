package dev.liveset.sim.years;

import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Member;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Finding.Kind;
import dev.liveset.sim.years.Moment.Absence;
import dev.liveset.sim.years.Moment.Fact;
import dev.liveset.sim.years.Moment.Harm;
import dev.liveset.sim.years.Moment.Wish;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The steps that the manual gives an operator, on the public test kit. No command is repeated. */
final class Operator {
    private static final int PATIENCE_SECONDS = 1_200;

    /** Ends an episode whose next step is impossible. */
    static final class Stuck extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final TestPool kit;
    private final Site site;
    private final Judge judge;
    private final Random random;

    Operator(TestPool kit, Site site, Judge judge, Random random) {
        this.kit = kit;
        this.site = site;
        this.judge = judge;
        this.random = random;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    void pass(long seconds) {
        kit.run(Duration.ofSeconds(seconds));
    }

    /** Returns the member of any host that is in the pool and stays there. */
    Member member() {
        await("a host is online", () -> site.presentHosts().stream().anyMatch(Site::isOnline));
        return any(site.presentHosts().stream().filter(Site::isOnline).toList()).member();
    }

    PoolOperations operations() {
        return member().operations();
    }

    PoolView view() {
        return kit.await(member().view());
    }

    boolean within(long seconds, BooleanSupplier condition) {
        for (int passed = 0; passed < seconds; passed++) {
            if (condition.getAsBoolean()) {
                return true;
            }
            pass(1);
        }
        return false;
    }

    void await(String what, BooleanSupplier condition) {
        if (!within(PATIENCE_SECONDS, condition)) {
            judge.require(false, Kind.BROKEN, "waiting until " + what, describe());
            throw new Stuck();
        }
    }

    private List<String> describe() {
        return site.hosts().stream()
                .map(host -> host + ": "
                        + (host.isRunning() ? kit.await(host.member().view()).problems() : "no process"))
                .toList();
    }

    /** Gives a command that a pool in this state has no reason to refuse. */
    void must(String command, CompletableFuture<?> call) {
        kit.note("operator: " + command);
        await(command + " is answered", call::isDone);
        String failure = call.handle((result, error) -> error != null
                        ? String.valueOf(error.getMessage())
                        : result instanceof CommandResult answer && answer.status() != CommandResult.Status.DONE
                                ? answer.status() + " " + answer.sentence()
                                : "")
                .join();
        if (!failure.isEmpty()) {
            judge.require(false, Kind.NEEDLESS_REFUSAL, command, failure);
            throw new Stuck();
        }
    }

    void add(Guest guest) {
        site.set(guest, Wish.STOP);
        judge.expectEvent(JournalEvent.Type.VM_ADDED, guest.id());
        must("vm add", operations().add(guest.id(), guest.name(), guest.gib() * 1024L, guest.settings()));
        willStart(guest);
        site.place(guest);
        must(
                "vm start",
                operations().start(guest.id(), kit.host(guest.home()).id()).done());
    }

    void willStart(Guest guest) {
        site.set(guest, Wish.RUN);
        judge.allowBoot(guest);
    }

    void stop(Guest guest) {
        site.set(guest, Wish.STOP);
        judge.expectEvent(JournalEvent.Type.VM_STOPPED, guest.id());
        must("vm stop", operations().stop(guest.id()).done());
    }

    void remove(Guest guest) {
        site.set(guest, Wish.REMOVE);
        judge.expectEvent(JournalEvent.Type.VM_REMOVED, guest.id());
        must("vm remove", operations().remove(guest.id()));
    }

    /** Notes that the host is about to be emptied. */
    void willLeave(TestHost host, Absence why) {
        site.set(host, why);
        site.guestsOn(host).stream()
                .filter(guest -> guest.kind() != Guest.Kind.PLAIN)
                .forEach(judge::allowBoot);
    }

    void enterMaintenance(TestHost host) {
        willLeave(host, Absence.MAINTENANCE);
        judge.expectEvent(JournalEvent.Type.HOST_MAINTENANCE, host.id());
        must(
                "host maintenance",
                site.has(Fact.TARGET_CHOSEN)
                        ? operations().beginMaintenance(host.id(), MaintenanceOptions.NONE.withAnyway(true))
                        : operations().beginMaintenance(host.id()));
        must("host maintenance", operations().awaitMaintenance(host.id()));
    }

    void endMaintenance(TestHost host) {
        await(
                "the daemon answers",
                () -> host.isRunning() && !host.member().hosts().isEmpty());
        judge.expectEvent(JournalEvent.Type.HOST_JOINED, host.id());
        must("host on", oneIn(2) ? host.member().rejoin() : operations().endMaintenance(host.id()));
        awaitReturn(host);
    }

    void awaitReturn(TestHost host) {
        CompletableFuture<CommandResult> back = operations().awaitReturn(host.id());
        awaitOnline(host);
        must("host on --wait", back);
    }

    void awaitOnline(TestHost host) {
        await("a host is back", () -> Site.isOnline(host) && (host.isArmed() || site.has(Fact.HA_OFF)));
        site.set(host, Absence.NONE);
    }

    /** Shuts the machine down, as systemd does. */
    void switchOff(TestHost host) {
        kit.play("switch-off " + host.name());
        await("a machine is off", () -> !host.isUp());
    }

    void powerOn(TestHost host) {
        kit.play("power-on " + host.name());
    }

    /** Follows the steps for planned work on the storage, which end with no watchdog running. */
    void turnHaOff() {
        site.set(Fact.HA_OFF, true);
        must("ha off", operations().enableHa(false));
        Member asked = member();
        for (int look = 0; look < 600 && showsAnyArmed(kit.await(asked.view())); look++) {
            kit.run(Duration.ofMillis(100));
        }
        List<TestHost> armed = site.hosts().stream().filter(TestHost::isArmed).toList();
        judge.require(armed.isEmpty(), Kind.FALSE_PROBLEM, "an unarmed host", armed + " can still be reset");
        await("no watchdog runs", () -> site.hosts().stream().noneMatch(TestHost::isArmed));
    }

    private static boolean showsAnyArmed(PoolView view) {
        return view.hosts().stream().anyMatch(host -> host.armed().orElse(true));
    }

    void turnHaOn() {
        await("the status shows all hosts online", () -> {
            PoolView view = view();
            return !view.isStale()
                    && view.master().isPresent()
                    && site.presentHosts().stream()
                            .allMatch(host -> view.host(host.id()).orElseThrow().state() == HostView.State.ONLINE);
        });
        must("ha on", operations().enableHa(true));
        await("all hosts are armed", () -> site.presentHosts().stream().allMatch(TestHost::isArmed));
        site.set(Fact.HA_OFF, false);
    }

    /** Waits until all that should run does, and starts the VMs of which the status says that nothing else will. */
    void awaitRest() {
        await("the hosts are online", () -> site.presentHosts().stream().allMatch(Site::isOnline));
        await("the VMs run", () -> {
            List<String> usable = site.now().hostsThatTakeVms();
            List<Guest> missing = site.now().vms().stream()
                    .filter(vm -> vm.isMissing() && usable.stream().anyMatch(vm.guest()::mayRunOn))
                    .map(Moment.Vm::guest)
                    .toList();
            missing.stream().filter(this::needsAStart).forEach(this::start);
            return missing.isEmpty();
        });
    }

    private boolean needsAStart(Guest guest) {
        return !guest.isProtected()
                && site.harmOf(guest) != Harm.NONE
                && view().vm(guest.id())
                        .flatMap(vm -> vm.whyNotRunning())
                        .filter(why -> why.code() == Problem.Code.VM_NOT_RESTARTED
                                || why.code() == Problem.Code.VM_START_FAILED)
                        .isPresent();
    }

    private void start(Guest guest) {
        pass(between(20, 40));
        must("vm start", operations().start(guest.id()).done());
    }
}
