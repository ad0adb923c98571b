package dev.liveset.examples.libvirt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.examples.CliPool.Answer;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolClient;
import dev.liveset.member.PoolView;
import dev.liveset.observer.Fate;
import dev.liveset.observer.PoolObserver;
import dev.liveset.observer.udp.UdpPoolObserver;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import dev.liveset.tools.lab.LibvirtMachines;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes every {@link WayIn} through the same hazards, each on two hosts. They run at once, because they mostly wait. */
@Tag("slow")
class EveryWayInIT {
    /** A host has room for one such VM. */
    private static final int VM_MIB = WayIn.MEMORY_MIB * 6 / 10;

    private static final String PASSWORD = "s3same42";

    /** Matches the files of libvirt, of mount and of the watchdog's stand-in, for {@code find}. */
    private static final String FOREIGN_FILES = "'(' -path '*/libvirt/*' ! -path '*liveset*' -o -name 'libvirtd.*'"
            + " -o -path '/run/mount/*' -o -name watchdog-state ')'";

    @TestFactory
    List<DynamicTest> shouldBeSafeWithNoOptionSet(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        assumeTrue(DaemonPair.missing() == null, DaemonPair::missing);
        List<DynamicTest> tests = new ArrayList<>();
        for (WayIn way : WayIn.all()) {
            String name = way.getClass().getSimpleName();
            way.directory = directory.resolve(name);
            String network = "127.120." + tests.size() + ".";
            FutureTask<Void> run = new FutureTask<>(() -> take(way, network));
            new Thread(run, name).start();
            tests.add(DynamicTest.dynamicTest(name, () -> {
                try {
                    run.get();
                } catch (ExecutionException e) {
                    throw e.getCause();
                }
            }));
        }
        return tests;
    }

    private static Void take(WayIn way, String network) throws Exception {
        boolean hasLibvirt = way.protect("db") != null;
        LibvirtMachines libvirt = hasLibvirt ? new LibvirtMachines(way.directory) : null;
        try (PrivateMachine alpha = new PrivateMachine(way.directory, "alpha", network + 1, libvirt);
                PrivateMachine beta = new PrivateMachine(way.directory, "beta", network + 2, libvirt)) {
            way.alpha = alpha;
            way.beta = beta;
            try {
                way.start();
                awaitOnline(alpha.path(way.stateDirectory), 2);
                meetHazards(way, hasLibvirt);
            } finally {
                System.out.println(Thread.currentThread().getName() + alpha.log() + beta.log());
            }
        }
        return null;
    }

    private static void meetHazards(WayIn way, boolean hasLibvirt) throws Exception {
        try (PoolClient pool = PoolClient.connect(way.alpha.path(way.stateDirectory))) {
            PoolView view = pool.view().get();
            assertTrue(view.haEnabled());
            assertEquals(1, view.failuresToTolerate());
            String settings = pool.operations().export().get();
            assertTrue(settings.contains("return-vms=yes"), settings);
            assertAnswersOnlyWithItsKey(way, view);
            if (hasLibvirt) {
                assertGuardsDomains(way);
            } else {
                VmSpec db = vm("db").prefer(Set.of(HostId.of(view.observer())), false)
                        .build();
                pool.operations().protect(db).get().orThrow();
                pool.operations().start(db.vm().uuid()).done().get().orThrow();
            }

            VmSpec web = vm("web").build();
            if (hasLibvirt) {
                shareDefinition(way.alpha, web.vm().uuid(), "web");
            }
            CommandResult second = pool.operations().protect(web).get();
            assertEquals(CommandResult.Status.REFUSED, second.status(), second::sentence);
            assertEquals(Reason.BREAKS_FAILOVER_PLAN, second.reason(), second::sentence);

            assertEndsWithoutAReset(way, pool);
        }
        for (PrivateMachine machine : List.of(way.alpha, way.beta)) {
            String places = "/mnt /var/lib /run" + (hasLibvirt ? " /etc/libvirt/hooks" : "");
            // The other host may still run, and rename a file on the share while find reads its directory.
            String find = "find " + places + " -ignore_readdir_race";
            assertEquals("", machine.type(find + " -type f -perm /044 ! " + FOREIGN_FILES));
        }
    }

    private static VmSpec.Builder vm(String name) {
        return VmSpec.builder(UUID.randomUUID(), name).memoryMib(VM_MIB);
    }

    private static void assertAnswersOnlyWithItsKey(WayIn way, PoolView view) throws Exception {
        List<InetSocketAddress> hosts = List.of(new InetSocketAddress(way.alpha.address, 21694));
        List<byte[]> keys = UdpPoolObserver.readKeys(way.alpha.path(way.keyFile));
        try (PoolObserver friend = UdpPoolObserver.open(view.name(), hosts, keys);
                PoolObserver stranger = UdpPoolObserver.open(view.name(), hosts, List.of())) {
            await("the key opens the pool", () -> friend.fate(view.observer()).kind() == Fate.Kind.ALIVE);
            assertEquals(Fate.Kind.UNKNOWN, stranger.fate(view.observer()).kind());
            assertEquals(Set.of(), stranger.hosts().keySet());
        }
    }

    private static void assertGuardsDomains(WayIn way) throws Exception {
        PrivateMachine alpha = way.alpha;
        alpha.type("truncate -s 1M /var/lib/libvirt/data");
        define(alpha, "tied", 16, OperatorStory.drive("disk", "/var/lib/libvirt/data", "vda"));
        Answer tied = alpha.attempt(way.protect("tied"));
        assertNotEquals(0, tied.code(), tied::text);
        assertTrue(tied.text().contains("local-disk"), tied::text);

        define(alpha, "db", VM_MIB, "<graphics type='vnc' socket='/run/db.vnc' passwd='" + PASSWORD + "'/>");
        alpha.type("virsh start db");
        alpha.type(way.protect("db"));
        assertTrue(alpha.type("virsh dumpxml --security-info --inactive db").contains(PASSWORD));
        String id = alpha.type("virsh domuuid db").strip();
        String definition = "/mnt/shared/domains/" + id + ".xml";
        assertTrue(way.beta.type("cat " + definition).contains(PASSWORD));

        await(
                "the other host's hook knows the VM",
                () -> way.beta
                        .attempt("cat /var/lib/libvirt/liveset-vms")
                        .text()
                        .contains(id));
        Answer twice = way.beta.attempt("virsh create " + definition);
        assertTrue(twice.text().contains("protected by Liveset"), twice::text);
    }

    private static void define(PrivateMachine machine, String name, int memoryMib, String device) throws Exception {
        machine.type("""
                echo "<domain type='qemu'><name>%s</name><memory unit='MiB'>%d</memory>
                    <os><type arch='x86_64'>hvm</type></os><devices>%s</devices></domain>" >domain.xml &&
                virsh define domain.xml\
                """.formatted(name, memoryMib, device));
    }

    /** Without a definition, the hosts' inspection would refuse the VM before its size is judged. */
    private static void shareDefinition(PrivateMachine machine, UUID id, String name) throws Exception {
        machine.type("""
                echo "<domain type='qemu'><name>%s</name><uuid>%s</uuid><memory unit='MiB'>%d</memory>
                    <os><type arch='x86_64'>hvm</type></os></domain>" >domain.xml &&
                install -m 600 domain.xml /mnt/shared/domains/%2$s.xml\
                """.formatted(name, id, VM_MIB));
    }

    private static void assertEndsWithoutAReset(WayIn way, PoolClient pool) throws Exception {
        PoolView before = pool.view().get();
        assertNotEquals(0, way.alpha.attempt(way.isDisarmed()).code(), "the watchdog runs");
        way.alpha.type(way.end());
        if (!way.suspends()) {
            await("the host has refused", () -> way.alpha.log().contains("once more"));
            assertTrue(pool.view().get().isOnline());
            pool.operations()
                    .forceStop(before.vm("db").orElseThrow().id())
                    .done()
                    .get()
                    .orThrow();
            way.alpha.type(way.end());
        }
        await(
                "the watchdog has stopped",
                () -> way.alpha.attempt(way.isDisarmed()).code() == 0);
        try (PoolClient peer = PoolClient.connect(way.beta.path(way.stateDirectory))) {
            await("the other host knows", () -> {
                HostView ended = peer.view().get().host(before.observer()).orElseThrow();
                return way.suspends() ? ended.state() == HostView.State.SUSPENDED : !ended.isLive();
            });
        }
    }

    /** Waits until the pool has that many hosts, and plans with all of them. */
    static void awaitOnline(Path stateDirectory, int hosts) throws Exception {
        await(hosts + " hosts are online", () -> {
            try (PoolClient pool = PoolClient.connect(stateDirectory)) {
                PoolView view = pool.view().get();
                return !view.isStale()
                        && view.hosts().size() == hosts
                        && view.hosts().stream().allMatch(host -> host.state() == HostView.State.ONLINE)
                        && view.failuresTolerated().orElse(0) >= hosts;
            } catch (LivesetException | ExecutionException e) {
                return false;
            }
        });
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long begun = System.nanoTime();
        while (!condition.call()) {
            assertFalse(System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(120), "Not true in time: " + what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }
}
