package dev.liveset.runtime.host;

import static dev.liveset.runtime.host.VirtualPool.SECOND;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.codec.PoolKeys;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.VmSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures commands, a mass restart and a maintenance in a {@link VirtualPool}. The arguments are the number of hosts, the
 * numbers of VMs with commas between them, and any of the words {@code commands}, {@code restart},
 * {@code maintenance}, {@code admission}, {@code key} (sign with a pool key) and {@code record} (the master and one
 * member record their input).
 */
final class LargePool {
    private static final int WARM_UP_COMMANDS = 6;
    private static final int COMMANDS = 10;
    private static final long COMMAND_NANOS = 2 * SECOND;
    /** The size of the batches in which {@code liveset vm import} submits its commands. */
    private static final int IMPORT_BATCH = 125;

    private final List<VmRecord> vms = new ArrayList<>();
    private final VirtualPool pool;
    private final MeasuredHost master;

    private LargePool(int hosts, int vmCount, List<String> words, Path recordings) throws IOException {
        Random random = new Random(39);
        for (int vm = 0; vm < vmCount; vm++) {
            VmId id = new VmId(random.nextLong(), random.nextLong());
            vms.add(VmRecord.agile(id, "vm" + vm, 512L * (1 + random.nextInt(24)), VmRecord.Protection.RESTART));
        }
        // As after a power cut of the whole pool, each VM returns to the host on which it last ran.
        List<VmRecord> first = IntStream.range(0, vmCount)
                .mapToObj(vm -> vms.get(vm)
                        .withDesired(true)
                        .withAssignment(new Permit(Permit.epoch(1, 0), vm + 1, vm % hosts, 1)))
                .toList();
        long usedMib = vms.stream().mapToLong(VmRecord::memoryMib).sum();
        long hostMib = Math.max(64 << 10, usedMib * 3 / 2 / hosts);
        PoolKeys keys = words.contains("key") ? PoolKeys.of(new byte[32]) : PoolKeys.none();
        pool = new VirtualPool(
                hosts,
                vmCount,
                keys,
                new PoolTable(
                        Permit.epoch(1, 0),
                        1,
                        true,
                        1,
                        List.of(),
                        first,
                        false,
                        PoolIntent.NONE,
                        Attributes.NONE,
                        List.of()));
        for (int host = 0; host < hosts; host++) {
            pool.hosts.add(new MeasuredHost(pool, host, hostMib));
        }
        pool.hosts.forEach(MeasuredHost::start);
        if (words.contains("record")) {
            record(recordings);
        }
        master = pool.hosts.get(0);
        pool.runUntil(
                "the hosts are online",
                () -> master.host.status() != null && master.host.status().online());
        resetLongest();
        pool.runUntil("the pool has a master", () -> master.host.status().planExistsFor() >= 0);
        awaitRunning(first.size());
        pool.runFor(3 * SECOND);
        printLongest("the start of the whole pool");
    }

    private void record(Path recordings) throws IOException {
        for (MeasuredHost host : pool.hosts.subList(0, 2)) {
            host.record(Files.createTempDirectory(recordings, "h"));
        }
    }

    private void startNewFile(Path recordings) throws IOException {
        record(recordings);
        resetLongest();
        pool.runFor(SECOND);
        printLongest("the start of a recording file");
    }

    private void awaitRunning(int count) {
        pool.runUntil(
                count + " VMs run",
                () -> pool.hosts.stream().mapToInt(host -> host.running.size()).sum() == count);
    }

    private void submit(List<? extends PoolCommand> commands) {
        List<CompletableFuture<CommandResult>> results = commands.stream()
                .map(command -> master.host.requests().submit(new Command.ForPool(command)))
                .toList();
        pool.runUntil("the commands are answered", () -> results.stream().allMatch(CompletableFuture::isDone));
        for (CompletableFuture<CommandResult> result : results) {
            if (result.join().status() != CommandResult.Status.DONE) {
                throw new IllegalStateException(result.join().sentence());
            }
        }
    }

    /** Stops and starts VMs in turn, and subtracts what the idle pool uses in the same time. */
    private void commands() {
        IntConsumer command = number -> {
            VmId vm = vms.get(number / 2).vm();
            submit(List.of(number % 2 == 0 ? new PoolCommand.ShutdownVm(vm) : new PoolCommand.StartVm(vm, -1)));
            awaitRunning(vms.size() - 1 + number % 2);
        };
        resetLongest();
        usedBy(WARM_UP_COMMANDS, command);
        printLongest("the first commands");
        double[] idle = usedBy(COMMANDS, number -> {});
        resetLongest();
        double[] busy = usedBy(COMMANDS, command);
        List<String> names = List.of("agent ms", "other threads ms", "read MB", "written MB", "state directory MB");
        for (int i = 0; i < busy.length; i++) {
            String who = i < names.size() ? "master" : "member";
            print("one command, %s, %s: %.3f", who, names.get(i % names.size()), (busy[i] - idle[i]) / 1e6);
        }
        printLongest("later commands");
    }

    private double[] usedBy(int times, IntConsumer work) {
        double[] before = counters();
        for (int number = 0; number < times; number++) {
            long endNanos = pool.nowNanos() + COMMAND_NANOS;
            work.accept(number);
            pool.runFor(Math.max(0, endNanos - pool.nowNanos()));
        }
        double[] used = counters();
        for (int i = 0; i < used.length; i++) {
            used[i] = (used[i] - before[i]) / times;
        }
        return used;
    }

    /** Returns the master's counters, followed by the means of the other hosts' counters. */
    private double[] counters() {
        List<ToLongFunction<MeasuredHost>> counters = List.of(
                host -> host.agentNanos,
                host -> host.otherNanos,
                host -> host.disk.bytesRead,
                host -> host.disk.bytesWritten,
                host -> host.fileBytes);
        return Stream.of(List.of(master), members())
                .flatMapToDouble(hosts -> counters.stream()
                        .mapToDouble(counter ->
                                hosts.stream().mapToLong(counter).average().orElseThrow()))
                .toArray();
    }

    private List<MeasuredHost> members() {
        return pool.hosts.subList(1, pool.hosts.size());
    }

    /** Cuts the power of enough hosts to lose a tenth of the VMs. */
    private void restart() {
        int left = pool.hosts.size();
        int lostVms = 0;
        while (lostVms < vms.size() / 10) {
            MeasuredHost lost = pool.hosts.get(--left);
            lostVms += lost.running.size();
            lost.powerOff();
        }
        long survivors = HostSet.firstHosts(left);
        resetLongest();
        pool.runUntil("the hosts are removed", () -> master.host.status().liveset() == survivors);
        long removedNanos = pool.nowNanos();
        awaitRunning(vms.size());
        long lastStartNanos = longest(pool.hosts, host -> host.lastStartNanos);
        pool.runFor(3 * SECOND);
        print(
                "%d VMs of %d lost hosts, removal to last start call: %.2f s",
                lostVms, pool.hosts.size() - left, (lastStartNanos - removedNanos) / 1e9);
        printLongest("the restart");
    }

    /** Moves all VMs off a host, which then stays in the pool. */
    private void maintenance() {
        MeasuredHost leaving = pool.hosts.get(2);
        int half = leaving.running.size() / 2;
        resetLongest();
        submit(List.of(PoolCommand.maintenance(2)));
        pool.runUntil("VMs leave the host", () -> leaving.running.size() <= half);
        submit(List.of(PoolCommand.hostOn(2)));
        awaitRunning(vms.size());
        pool.runFor(3 * SECOND);
        printLongest("maintenance");
    }

    /** With admission control on, starts a batch of VMs, resizes and moves one, and has one resize refused. */
    private void admission() {
        List<VmRecord> batch = vms.subList(0, Math.min(IMPORT_BATCH, vms.size() / 2));
        submit(batch.stream().map(vm -> new PoolCommand.ShutdownVm(vm.vm())).toList());
        awaitRunning(vms.size() - batch.size());
        submit(List.of(PoolCommand.editPool(Attributes.NONE.with(Attribute.ADMISSION_CONTROL, true))));
        pool.runFor(2 * SECOND);
        resetLongest();
        long beganNanos = pool.nowNanos();
        submit(batch.stream().map(vm -> new PoolCommand.StartVm(vm.vm(), -1)).toList());
        print("%d starts admitted: %.2f s", batch.size(), (pool.nowNanos() - beganNanos) / 1e9);
        awaitRunning(vms.size());
        printLongest("admitted starts");
        resetLongest();
        VmRecord last = vms.get(vms.size() - 1);
        submit(List.of(resize(last, 2 * last.memoryMib())));
        CompletableFuture<CommandResult> tooMuch =
                master.host.requests().submit(new Command.ForPool(resize(last, 1L << 30)));
        pool.runUntil("the resize is answered", tooMuch::isDone);
        print("%s: %s", tooMuch.join().status(), tooMuch.join().sentence());
        submit(List.of(new PoolCommand.MoveVm(last.vm(), master.running.contains(last.vm()) ? 1 : 0)));
        pool.runFor(2 * SECOND);
        printLongest("two resizes and a move");
    }

    private static PoolCommand resize(VmRecord vm, long memoryMib) {
        return PoolCommand.edit(
                VmRecord.agile(vm.vm(), vm.name(), memoryMib, vm.protection()), Set.of(VmSetting.MEMORY));
    }

    private void resetLongest() {
        for (MeasuredHost host : pool.hosts) {
            host.longestStepNanos = 0;
            host.longestBeatGapNanos = 0;
        }
    }

    private void printLongest(String during) {
        print(
                "longest step during %s: master %.1f ms, member %.1f ms; longest time between heartbeats %.0f ms",
                during,
                master.longestStepNanos / 1e6,
                longest(members(), host -> host.longestStepNanos) / 1e6,
                longest(pool.hosts, host -> host.longestBeatGapNanos) / 1e6);
    }

    private static long longest(List<MeasuredHost> hosts, ToLongFunction<MeasuredHost> nanos) {
        return hosts.stream().mapToLong(nanos).max().orElseThrow();
    }

    private void print(String format, Object... values) {
        System.out.println(
                pool.hosts.size() + " hosts, " + vms.size() + " VMs: " + String.format(Locale.ROOT, format, values));
    }

    public static void main(String[] arguments) throws IOException {
        List<String> words = List.of(arguments);
        Path recordings = Files.createTempDirectory("large-pool");
        for (String vmCount : arguments[1].split(",", -1)) {
            LargePool run = new LargePool(Integer.parseInt(arguments[0]), Integer.parseInt(vmCount), words, recordings);
            if (words.contains("record")) {
                run.startNewFile(recordings);
            }
            if (words.contains("admission")) {
                run.admission();
            }
            if (words.contains("commands")) {
                run.commands();
            }
            if (words.contains("restart")) {
                run.restart();
            }
            if (words.contains("maintenance")) {
                run.maintenance();
            }
            run.pool.hosts.forEach(MeasuredHost::powerOff);
        }
        try (Stream<Path> files = Files.walk(recordings)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
