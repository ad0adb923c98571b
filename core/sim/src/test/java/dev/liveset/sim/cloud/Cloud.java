package dev.liveset.sim.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.cloud.Guest.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** One run of a cloud of 16 unequal hosts, which 20 tenants fill through a client, among chores and faults. */
final class Cloud implements AutoCloseable {
    private static final int HOSTS = 16;
    private static final int TENANTS = 20;
    private static final int ROUNDS = 2;
    private static final int CHORES = 6;
    private static final long GIB = 1_024;

    /** The tenants whose rules could hurt the others. */
    private static final int OF_TWINS = 1;

    private static final int OF_DATABASE = 2;

    /** How long a command may take. Both limits are well below the delay that a tenant has asked for. */
    private static final Duration PROMPT = Duration.ofSeconds(30);

    private static final Duration FAILOVER = Duration.ofSeconds(90);

    private final SplittableRandom random;
    private final Map<String, Machine> machines = new LinkedHashMap<>();
    private final Map<UUID, Guest> guests = new LinkedHashMap<>();
    private final List<Machine> atWork = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final TestPool pool;
    private final CloudJudge judge;

    Cloud(long seed) {
        random = new SplittableRandom(seed);
        for (int n = 1; n <= HOSTS; n++) {
            Size size = new Size(16 * GIB * random.nextInt(2, 7), 8L * random.nextInt(2, 6), n % 5 == 0 ? 2 : 0);
            machines.put("h" + n, new Machine("h" + n, size));
        }
        atWork.addAll(machines.values());
        pool = TestPool.of(HOSTS)
                .asShipped()
                .roomFor(200)
                .migrateLive(Duration.ofSeconds(2))
                .eachHost((host, member) -> member.vms(
                        noteBoots(host), machines.get(host.name()).size().memoryMib()));
        judge = new CloudJudge(pool, machines, guests);
    }

    private ForwardingHypervisor noteBoots(TestHost host) {
        return new ForwardingHypervisor(host.hypervisor()) {
            @Override
            public void start(VmRecord vm, Permit permit) throws Exception {
                if (!host.runningVms().contains(vm.vm().uuid())) {
                    guests.get(vm.vm().uuid()).booted = Size.of(vm);
                    guests.get(vm.vm().uuid()).bootedAt = pool.now();
                }
                super.start(vm, permit);
            }
        };
    }

    /** Returns how often each thing has happened. */
    Map<String, Integer> play() {
        pool.every(Duration.ofMillis(500), judge::checkMachines).start();
        describeHosts();
        create(List.of(guest(OF_DATABASE, Kind.DATABASE)));
        create(List.of(guest(OF_DATABASE, Kind.WEB)));
        if (random.nextInt(3) == 0) {
            addTwins();
        }
        for (int bursts = random.nextInt(2, 6); bursts > 0; bursts--) {
            createAny(TENANTS);
        }
        for (int round = 0; round < ROUNDS; round++) {
            chores();
            Machine away = random.nextInt(4) == 0 ? maintain() : fail();
            chores();
            bringBack(away);
        }
        return counts;
    }

    private PoolOperations operations() {
        return pool.client().operations();
    }

    private UUID idOf(Machine machine) {
        return pool.host(machine.name()).id();
    }

    private void describeHosts() {
        List<CompletableFuture<CommandResult>> changes = new ArrayList<>();
        int n = 0;
        for (Machine machine : machines.values()) {
            n++;
            changes.add(operations()
                    .setHostResource(idOf(machine), "cpus", machine.size().cpus()));
            changes.add(operations()
                    .setHostResource(idOf(machine), "gpu", machine.size().gpus()));
            if (machine.size().gpus() > 0) {
                changes.add(tag(machine, "gpu"));
            }
            if (n % 3 == 0) {
                changes.add(tag(machine, "ssd"));
            }
            if (n == 2 || n == 7) {
                changes.add(tag(machine, "licence"));
            }
        }
        changes.forEach(change -> promptly(change).orThrow());
    }

    private CompletableFuture<CommandResult> tag(Machine machine, String tag) {
        machine.tags().add(tag);
        return operations().labelHost(idOf(machine), tag, "yes");
    }

    /** The twins can survive no loss of their hosts, so only the operator can admit them. */
    private void addTwins() {
        counts.put("twins", 1);
        promptly(operations().admissionControl(false)).orThrow();
        create(List.of(guest(OF_TWINS, Kind.TWIN), guest(OF_TWINS, Kind.TWIN)));
        promptly(operations().admissionControl(true)).orThrow();
    }

    private Guest guest(int tenant, Kind kind) {
        Guest guest = new Guest(new UUID(7, guests.size() + 1), tenant, kind, anySize(kind));
        guests.put(guest.id, guest);
        return guest;
    }

    private Size anySize(Kind kind) {
        return new Size(2 * GIB << random.nextInt(4), 1L << random.nextInt(4), kind == Kind.GPU ? 1 : 0);
    }

    private void createAny(int count) {
        create(IntStream.range(0, count)
                .map(any -> random.nextInt(OF_DATABASE + 1, TENANTS + 1))
                .mapToObj(tenant -> guest(tenant, tenant == 3 ? Kind.GPU : tenant < 7 ? Kind.SSD : Kind.PLAIN))
                .toList());
    }

    /** Orders all at once. A refusal is judged when all run, since the pool has only become fuller by then. */
    private void create(List<Guest> burst) {
        Map<Guest, CompletableFuture<CommandResult>> orders = new LinkedHashMap<>();
        burst.forEach(guest -> orders.put(guest, operations().protect(guest.spec())));
        orders.forEach((guest, order) -> guest.shouldRun = isDone("create", promptly(order)));
        awaitRunning(burst.stream().filter(guest -> guest.shouldRun).toList(), PROMPT);
        burst.stream()
                .filter(guest -> !guest.shouldRun)
                .forEach(guest -> judge.checkRefusal(guest, orders.get(guest).join(), atWork));
    }

    /** Only a web server may wait, for its own tenant's database. */
    private void awaitRunning(List<Guest> due, Duration limit) {
        List<Guest> unheld =
                due.stream().filter(guest -> guest.kind != Kind.WEB).toList();
        Instant end = pool.now().plus(limit);
        pool.runUntil(() -> unheld.stream().allMatch(judge::runs) || pool.now().isAfter(end));
        assertEquals(
                List.of(), unheld.stream().filter(guest -> !judge.runs(guest)).toList(), "down after " + limit);
    }

    private CommandResult promptly(CompletableFuture<CommandResult> command) {
        pool.runUntil(command::isDone, PROMPT);
        return command.join();
    }

    private boolean isDone(String chore, CommandResult result) {
        boolean isDone = result.status() == CommandResult.Status.DONE;
        assertTrue(isDone || result.status() == CommandResult.Status.REFUSED, () -> chore + ": " + result);
        counts.merge(chore + (isDone ? "" : " refused"), 1, Integer::sum);
        return isDone;
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private List<Guest> guests(Predicate<Guest> wanted) {
        return guests.values().stream().filter(wanted).toList();
    }

    private void chores() {
        for (int chore = 0; chore < CHORES; chore++) {
            Guest guest = anyOf(guests(one -> one.tenant > OF_DATABASE && judge.runs(one)));
            switch (random.nextInt(8)) {
                case 0 -> delete(guest);
                case 1 -> stopAndStart(guest);
                case 2, 3 -> resize(guest);
                case 4 -> migrate(guest);
                case 5 -> promptly(tag(anyOf(atWork), "ssd")).orThrow();
                default -> createAny(random.nextInt(1, 6));
            }
        }
    }

    private void stop(Guest guest) {
        guest.shouldRun = false;
        promptly(operations().stop(guest.id).done()).orThrow();
    }

    private void delete(Guest guest) {
        stop(guest);
        assertTrue(isDone("delete", promptly(operations().remove(guest.id))));
        promptly(operations().remove(guest.id)).orThrow();
    }

    /** A VM that is down may take the room meanwhile. Otherwise nothing has changed, so the start must succeed. */
    private void stopAndStart(Guest guest) {
        boolean isAnyWaiting = !guests(one -> one.shouldRun && one.kind != Kind.TWIN && !judge.runs(one))
                .isEmpty();
        stop(guest);
        CommandResult result = promptly(operations().start(guest.id).written());
        guest.shouldRun = isDone("start again", result);
        assertTrue(guest.shouldRun || isAnyWaiting, () -> guest + " cannot start again: " + result);
        awaitRunning(guest.shouldRun ? List.of(guest) : List.of(), PROMPT);
    }

    /** The guest takes its new size at its next boot, which comes at once in half of the cases. */
    private void resize(Guest guest) {
        Size next = anySize(guest.kind);
        CommandResult result = promptly(operations()
                .update(guest.id, vm -> vm.memoryMib(next.memoryMib()).resource("cpus", next.cpus())));
        if (!isDone("resize", result)) {
            assertTrue(!guest.reserved().holds(next), () -> guest + " may not shrink to " + next + ": " + result);
            return;
        }
        guest.ordered = next;
        if (random.nextBoolean()) {
            restart(guest);
        }
    }

    /** The judge sees a guest on its machine a moment before the pool does, which refuses a restart until then. */
    private void restart(Guest guest) {
        boolean isJustStarting = pool.now().isBefore(guest.bootedAt.plusSeconds(1));
        CommandResult result = promptly(operations().restart(guest.id).done());
        if (isJustStarting && result.reason() == Reason.WRONG_STATE) {
            return;
        }
        result.orThrow();
        assertEquals(guest.ordered, guest.booted, guest::toString);
    }

    private void migrate(Guest guest) {
        var unused = isDone(
                "migrate",
                promptly(operations().migrate(guest.id, idOf(anyOf(atWork))).done()));
    }

    /** Returns the machine that has left, or one that a fault has taken instead if none can be emptied. */
    private Machine maintain() {
        Machine machine = anyOf(atWork);
        if (!isDone("maintenance", promptly(operations().beginMaintenance(idOf(machine))))) {
            return fail();
        }
        atWork.remove(machine);
        pool.await(operations().awaitMaintenance(idOf(machine))).orThrow();
        pool.play("power-off " + machine.name());
        return machine;
    }

    private Machine fail() {
        PoolView view = pool.await(pool.client().view());
        boolean isPromised = view.failuresTolerated().orElse(0) > 0;
        List<Guest> covered = guests(guest -> isPromised
                && judge.runs(guest)
                && view.vm(guest.id).orElseThrow().whyNotCovered().isEmpty());
        counts.merge(isPromised ? "covered failure" : "uncovered failure", 1, Integer::sum);
        boolean mayMissTarget = counts.containsKey("twins") || counts.containsKey("return");
        assertTrue(isPromised || mayMissTarget, () -> "the target is missed: " + view.problems());

        Machine machine = random.nextInt(3) == 0
                ? machines.get(view.master().orElseThrow().name())
                : anyOf(atWork);
        atWork.remove(machine);
        int boots = pool.host(machine.name()).boots();
        if (random.nextBoolean()) {
            pool.play((random.nextBoolean() ? "cut-network " : "fail-storage ") + machine.name() + " for 60");
            pool.runUntil(() -> !pool.host(machine.name()).isUp()
                    || pool.host(machine.name()).boots() > boots);
        }
        pool.play("power-off " + machine.name());
        Instant end = pool.now().plus(FAILOVER);
        awaitRunning(covered, FAILOVER);
        pool.runUntil(() -> isOut(machine) && judge.downWithoutCause(atWork).isEmpty()
                || pool.now().isAfter(end));
        assertEquals(List.of(), judge.downWithoutCause(atWork), "down although a host has room");
        awaitCommands();
        return machine;
    }

    private boolean isOut(Machine machine) {
        return atWork.stream()
                .noneMatch(other -> pool.member(other.name()).live().contains(idOf(machine)));
    }

    /** A pool without a master answers that it is busy, for reasons that are no tenant's. */
    private void awaitCommands() {
        pool.runUntil(() -> atWork.stream()
                .allMatch(other -> pool.member(other.name()).master().isPresent()));
    }

    private void bringBack(Machine machine) {
        pool.play("power-on " + machine.name());
        promptly(operations().endMaintenance(idOf(machine))).orThrow();
        pool.runUntil(() -> pool.host(machine.name()).isArmed() && !isOut(machine));
        var unused = pool.await(operations().awaitReturn(idOf(machine)));
        atWork.add(machine);
        counts.merge("return", 1, Integer::sum);
        pool.runUntil(() -> judge.downWithoutCause(atWork).isEmpty(), FAILOVER);
    }

    @Override
    public void close() {
        pool.close();
    }
}
