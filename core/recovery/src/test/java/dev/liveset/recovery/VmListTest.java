package dev.liveset.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord.Protection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a VM is, and the list of all VMs as text. */
@SuppressWarnings("deprecation") // Released methods must keep working.
class VmListTest {
    private static final PoolConfig POOL = new PoolConfig(
            "P",
            new Generation("a".repeat(32)),
            List.of(host(1, "alpha"), host(2, "two words"), host(3, "gamma")),
            TimingPresets.balanced(),
            PoolConfig.Mode.STRICT);

    private static HostConfig host(int number, String name) {
        return new HostConfig(
                new HostId(("" + number).repeat(32)), name, List.of(new InetSocketAddress("127.0.0." + number, 1)));
    }

    @Test
    void shouldReadBackEveryVmAsItWas() {
        VmSpec plain = VmSpec.builder(new VmId(1, 1), "web").memoryMib(512).build();
        VmSpec special = VmSpec.builder(new VmId(1, 2), "my name=\\n #1\nå")
                .memoryMib(4096)
                .protection(Protection.BEST_EFFORT)
                .order(-1)
                .startDelay(Duration.ofSeconds(30))
                .allowedHosts(Set.of(POOL.idOf(0), POOL.idOf(1)))
                .apartFrom(7, true)
                .haltedStaysDown(true)
                .build();
        VmRecord runs = special.record(POOL).withDesired(true).withAssignment(new Permit(1, 1, 0, 1));
        String text = VmList.write(new PoolTable(1, 1, true, 1, List.of(), List.of(plain.record(POOL), runs)), POOL);

        List<VmList.Entry> read = VmList.read(text.lines().toList(), POOL);
        assertEquals(List.of(new VmList.Entry(plain, false), new VmList.Entry(special, true)), read);
        assertEquals(special, VmSpec.of(runs, POOL));
        assertEquals(0b011, special.record(POOL).allowedHosts());
        assertEquals(List.of(POOL.idOf(0), POOL.idOf(2)), POOL.idsOf(0b101));
    }

    @Test
    void shouldNeverReadARestrictedVmBackAsUnrestricted() {
        PoolConfig smaller = POOL.withoutHost(POOL.idOf(0));
        VmSpec.Builder vm = VmSpec.builder(new VmId(1, 1), "db").memoryMib(64);
        for (PoolConfig pool : List.of(POOL, smaller)) {
            VmSpec onAll =
                    vm.allowedHosts(Set.copyOf(pool.idsOf(pool.countedHosts()))).build();
            assertEquals(onAll, VmSpec.of(onAll.record(pool), pool));
        }

        VmRecord onRemoved = vm.allowedHosts(Set.of(POOL.idOf(0))).build().record(POOL);
        VmRecord cleared = VmSpec.of(onRemoved, smaller).record(smaller);
        assertEquals(0, cleared.allowedHosts());
        assertEquals(VmSpec.NO_HOST, VmSpec.of(cleared, smaller).allowedHosts());
        String text = VmList.write(new PoolTable(1, 1, true, 1, List.of(), List.of(cleared)), smaller);
        assertEquals(
                cleared, VmList.read(text.lines().toList(), smaller).get(0).vm().record(smaller));
    }

    @Test
    void shouldReadTheLongestDelayAndRefuseAnOrderThatIsNoInt() {
        String vm = new VmId(1, 1) + " memory=5 ";
        assertEquals(
                Duration.ofDays(24),
                VmList.readLine(vm + "delay=2073600000 name=web", POOL).vm().startDelay());
        assertThrows(LivesetException.class, () -> VmList.readLine(vm + "order=4294967297 name=web", POOL));
    }

    @Test
    void shouldNameTheLineThatIsWrong() {
        String id = new VmId(1, 1).toString();
        Map<String, String> mistakes = Map.of(
                id + " memory=5",
                "'name='",
                "web memory=5 name=web",
                "not a UUID",
                id + " memory=much name=web",
                "'memory=much' needs a whole number",
                id + " name=web",
                "at least 1 MiB",
                id + " memory=5 hosts=delta name=web",
                "no host 'delta'",
                id + " memory=5 protction=none name=web",
                "write protection",
                id + " memory=5 protection=full name=web",
                "is no protection",
                id + " memory=5 to-run=maybe name=web",
                "'to-run=maybe' needs yes or no",
                id + " memory=5 group=1 apart=alwys name=web",
                "needs always or if-possible",
                id + " memory=5 name=C:\\web",
                "write a backslash twice");
        mistakes.forEach((line, expected) -> {
            LivesetException refused =
                    assertThrows(LivesetException.class, () -> VmList.read(List.of("# VMs", "", line), POOL), line);
            assertTrue(refused.getMessage().startsWith("Line 3 "), refused::getMessage);
            assertTrue(refused.getMessage().contains(expected), refused::getMessage);
        });
    }

    @Test
    void shouldRestoreAttributesInAPoolWhoseHostsHaveOtherIndexes() {
        VmSpec web = VmSpec.builder(new VmId(1, 1), "web")
                .memoryMib(512)
                .prefer(Set.of(POOL.idOf(0), POOL.idOf(1)), true)
                .attribute(Attribute.TOGETHER, "4")
                .build();
        Attributes rack = Attributes.NONE.with(Attribute.RACK, "Süd-1");
        Attributes target = Attributes.NONE.with(Attribute.TOLERATE_RACK, true);
        PoolTable table = new PoolTable(
                1, 1, true, 1, List.of(), List.of(web.record(POOL)), false, PoolIntent.NONE, target, List.of(rack));
        List<String> lines = VmList.write(table, POOL).lines().toList();
        PoolConfig other = new PoolConfig(
                "P",
                POOL.generation(),
                List.of(POOL.host(1), POOL.host(2), host(4, "alpha")),
                TimingPresets.balanced(),
                PoolConfig.Mode.STRICT);

        assertEquals(
                "failback=yes prefer=0,2 together=4",
                VmList.read(lines, other).get(0).vm().record(other).attributes().text());
        assertEquals(
                List.of(PoolCommand.editHost(2, rack), PoolCommand.editPool(target)),
                lines.stream()
                        .flatMap(line -> VmList.readSettings(line, other).stream())
                        .toList());
        for (String bad : List.of("host alpha rack=a,b", "host delta rack=a", "host alpha rack", "pool rack=a")) {
            assertThrows(LivesetException.class, () -> VmList.readSettings(bad, POOL), bad);
        }
    }
}
