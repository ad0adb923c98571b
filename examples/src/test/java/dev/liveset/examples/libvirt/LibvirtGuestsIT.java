package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.VmId;
import dev.liveset.contract.HypervisorContract;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.io.libvirt.LibvirtRoute;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmState;
import dev.liveset.tools.lab.CountingGuest;
import dev.liveset.tools.lab.GuestDisk;
import dev.liveset.tools.lab.LibvirtMachines;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real QEMU guests under two libvirtds. */
@Tag("release")
class LibvirtGuestsIT extends HypervisorContract {
    @TempDir
    static Path directory;

    private static final List<String> HOSTS = List.of("h1", "h2");
    private static final List<AutoCloseable> OPEN = new ArrayList<>();
    private static final Map<String, LibvirtHypervisor> HYPERVISORS = new LinkedHashMap<>();
    private static final Map<VmId, GuestDisk> DISKS = new LinkedHashMap<>();
    private static final Permit PERMIT = new Permit(64, 1, 0, 1);
    private static final String PROVOKED = "/h3/|no-such-disk|Broken pipe";
    private static LibvirtMachines machines;
    private static LibvirtLog log;
    private static ProcessHandle machine;

    @BeforeAll
    static void powerOn() throws Exception {
        assumeTrue(LibvirtMachines.missing() == null, LibvirtMachines::missing);
        machines = new LibvirtMachines(directory);
        log = new LibvirtLog(directory);
        // While the pipe "gate" exists, a start waits inside libvirtd until that pipe is closed.
        Path hook = Files.createDirectories(directory.resolve("h1/etc/hooks")).resolve("qemu");
        Files.writeString(hook, "#!/bin/sh\ncd '" + directory + "'\n[ $2 != prepare ] || [ ! -p gate ] || cat gate\n");
        Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
        for (String name : HOSTS) {
            String uuid = "00000000-0000-4000-8000-00000000000" + name.substring(1);
            // Its standard input is a pipe from here, so a machine ends with this test, however that ends.
            Process power = new ProcessBuilder(machines.around(name, uuid, List.of("cat")))
                    .inheritIO()
                    .redirectInput(ProcessBuilder.Redirect.PIPE)
                    .start();
            OPEN.add(power::destroyForcibly);
            machine = machine == null ? power.toHandle() : machine;
            connect(name);
        }
        for (LibvirtHypervisor hypervisor : HYPERVISORS.values()) {
            assertEquals(Set.of(), firstAnswer(hypervisor));
        }
        for (int number = 1; number <= 6; number++) {
            GuestDisk disk = new GuestDisk(directory.resolve("disk" + number));
            OPEN.add(disk);
            VmRecord vm = vm(number);
            DISKS.put(vm.vm(), disk);
            define(vm, disk.socket());
        }
    }

    private static void connect(String name) {
        LibvirtHypervisor hypervisor = LibvirtHypervisor.builder(machines.definitions())
                .uri(machines.uri(name))
                .withoutHook()
                .warnings(warning -> {})
                .movesBy(host -> new LibvirtRoute(machines.uri(host.name()), machines.memoryUri(host.name())))
                .build();
        OPEN.add(hypervisor);
        HYPERVISORS.put(name, hypervisor);
    }

    @AfterAll
    static void powerOff() throws Exception {
        for (AutoCloseable open : OPEN) {
            open.close();
        }
        for (GuestDisk disk : DISKS.values()) {
            assertFalse(disk.ranTwice(), "no guest ran twice at the same time");
        }
        if (log != null) {
            log.assertOnly(PROVOKED);
        }
    }

    private static VmRecord vm(int number) {
        return VmRecord.agile(
                new VmId(0x4000L, 0x8000_0000_0000_0000L + number), "vm" + number, 16, VmRecord.Protection.RESTART);
    }

    private static ProcessHandle libvirtd() {
        return machine.descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/libvirtd"))
                .findFirst()
                .orElseThrow();
    }

    private static void signal(String signal, ProcessHandle process) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                        .start()
                        .waitFor());
    }

    @Test
    void shouldFindItsVmsAgainAfterLibvirtdWasKilled() throws Exception {
        VmRecord vm = vm(1);
        hypervisor().start(vm, PERMIT);
        int instance = instance(vm);
        libvirtd().destroyForcibly();
        assertEquals(Set.of(vm.vm()), firstAnswer(hypervisor()));
        assertEquals(instance, instance(vm), "its guest has noticed nothing");
        hypervisor().stop(vm.vm(), PERMIT);
    }

    @Test
    void shouldMigrateSeveralVmsAtOnceThroughOneSocket() throws Exception {
        List<FutureTask<Void>> moves = new ArrayList<>();
        for (VmRecord vm : vms()) {
            hypervisor().start(vm, PERMIT);
            moves.add(new FutureTask<>(() -> {
                hypervisor().move(new VmMove(vm, PERMIT, host("h2"), Duration.ofMinutes(1)));
                return null;
            }));
        }
        List<Integer> instances = vms().stream().map(LibvirtGuestsIT::instance).toList();

        moves.forEach(move -> new Thread(move).start());
        for (FutureTask<Void> move : moves) {
            move.get();
        }

        assertEquals(Set.of(), hypervisor().running());
        assertEquals(instances, vms().stream().map(LibvirtGuestsIT::instance).toList(), "each has its own memory");
        for (VmRecord vm : vms()) {
            HYPERVISORS.get("h2").stop(vm.vm(), PERMIT);
        }
    }

    /** What runs, as soon as libvirtd answers; until then calls fail. */
    private static Set<VmId> firstAnswer(Hypervisor hypervisor) throws Exception {
        while (true) { // Within the limit of this class.
            try {
                return hypervisor.running();
            } catch (IOException e) {
                assertTrue(e.getMessage().contains("libvirt"), e.getMessage());
            }
        }
    }

    /** libvirtd carries the request out much too late. */
    @Test
    void shouldNotRunAVmWhoseStartWasGivenUpWhileLibvirtdHung() throws Exception {
        VmRecord vm = vm(5);
        log.assertOnly(PROVOKED);
        FutureTask<Void> start = startWhileLibvirtdHangs(vm);
        signal("CONT", libvirtd());
        ExecutionException why = assertThrows(ExecutionException.class, start::get);
        assertTrue(why.getCause().getMessage().startsWith("libvirt did not start the VM: "), why.getMessage());
        assertEquals(Set.of(), firstAnswer(hypervisor()));
        assertEquals(0, DISKS.get(vm.vm()).count(), "it never ran");
        // The adapter destroys the domain while libvirtd is still connecting to it.
        log.assertOnly(PROVOKED + "|closed the monitor|while connecting to monitor");
    }

    /** Here the request is certainly lost, and virsh repeats it after the start has failed. */
    @Test
    void shouldNeverListADomainThatIsCreatedAfterItsStartFailed() throws Exception {
        VmRecord vm = vm(6);
        FutureTask<Void> start = startWhileLibvirtdHangs(vm);
        libvirtd().destroyForcibly();
        ExecutionException why = assertThrows(ExecutionException.class, start::get);
        assertInstanceOf(VmNotStartedException.class, why.getCause());
        assertEquals(Set.of(), firstAnswer(hypervisor()));

        String definition = machines.definition(vm.vm()).toString();
        FutureTask<String> late = new FutureTask<>(() -> machines.virsh("h1", "create", "--paused", definition));
        new Thread(late).start();
        while (!late.isDone()) {
            assertEquals(Set.of(), hypervisor().running());
        }
        late.get();
        assertEquals(Set.of(), hypervisor().running());
        assertEquals("", machines.virsh("h1", "list", "--name").strip(), "the domain was removed");
        assertEquals(0, DISKS.get(vm.vm()).count(), "it never ran");
    }

    /** Suspends libvirtd while it works on the start, and returns when that request has timed out. */
    private FutureTask<Void> startWhileLibvirtdHangs(VmRecord vm) throws Exception {
        Path gate = directory.resolve("gate");
        assertEquals(0, new ProcessBuilder("mkfifo", gate.toString()).start().waitFor());
        FutureTask<Void> start = new FutureTask<>(() -> {
            hypervisor().start(vm, PERMIT);
            return null;
        });
        new Thread(start).start();
        try (OutputStream pipe = Files.newOutputStream(gate)) { // Opens when the hook reads it.
            signal("STOP", libvirtd());
            Files.delete(gate);
            pipe.write('\n');
        }
        // A listing fails sooner than the start's connection, whose keep-alive gives up after eight seconds.
        for (long begun = System.nanoTime(); System.nanoTime() - begun < 14_000_000_000L; ) {
            assertThrows(IOException.class, hypervisor()::running);
        }
        return start;
    }

    /** The instance that counts now, as soon as it has begun. */
    private static int instance(VmRecord vm) {
        GuestDisk disk = DISKS.get(vm.vm());
        int before = disk.count();
        while (disk.count() < before + 2) {
            Thread.onSpinWait();
        }
        return disk.instance();
    }

    @Override
    protected Hypervisor hypervisor() {
        return HYPERVISORS.get("h1");
    }

    @Override
    protected Hypervisor successor() {
        LibvirtHypervisor earlier = HYPERVISORS.get("h1");
        OPEN.remove(earlier);
        earlier.close();
        connect("h1");
        return hypervisor();
    }

    @Override
    protected List<VmRecord> vms() {
        return List.of(vm(1), vm(2), vm(3));
    }

    @Override
    protected VmRecord brokenVm() throws Exception {
        VmRecord vm = vm(4);
        define(vm, directory.resolve("no-such-disk"));
        return vm;
    }

    @Override
    protected Map<VmState, Ending> endings() {
        return Map.of(
                VmState.HALTED, vm -> DISKS.get(vm).halt(),
                VmState.FAILED, vm -> DISKS.get(vm).panic(),
                VmState.STOPPED, vm -> machines.virsh("h1", "destroy", vm.toString()),
                VmState.SAVED,
                        vm -> machines.virsh(
                                "h1",
                                "save",
                                vm.toString(),
                                directory.resolve("saved").toString()),
                VmState.MIGRATED,
                        vm -> {
                            machines.virsh(
                                    "h1",
                                    "migrate",
                                    "--live",
                                    "--p2p",
                                    vm.toString(),
                                    machines.uri("h2"),
                                    "--migrateuri",
                                    "unix://" + directory.resolve("virsh-memory"));
                            HYPERVISORS.get("h2").stop(vm, null);
                        });
    }

    private static void define(VmRecord vm, Path disk) throws IOException {
        Files.writeString(machines.definition(vm.vm()), CountingGuest.definition(vm.vm(), vm.name(), disk));
    }

    @Override
    protected Neighbour neighbour() {
        return new Neighbour(host("h2"), HYPERVISORS.get("h2"));
    }

    @Override
    protected HostConfig unreachable() {
        return host("h3");
    }

    private static HostConfig host(String name) {
        return new HostConfig(HostId.parse("00000000-0000-4000-8000-00000000000" + name.substring(1)), name, List.of());
    }
}
