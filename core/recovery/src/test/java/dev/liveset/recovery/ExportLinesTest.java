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
import dev.liveset.recovery.settings.ExportLines;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a VM is, and the list of all VMs as text. */
class ExportLinesTest {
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
        String text = ExportLines.HEADING + ExportLines.write(plain.record(POOL), POOL) + "\nhost alpha rack=a\n"
                + ExportLines.write(runs, POOL);

        List<ExportLines.Entry> read = ExportLines.read(text.lines().toList(), POOL);
        assertEquals(List.of(new ExportLines.Entry(plain, false), new ExportLines.Entry(special, true)), read);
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
        String text = ExportLines.write(cleared, smaller);
        assertEquals(
                cleared,
                ExportLines.read(text.lines().toList(), smaller).get(0).vm().record(smaller));
    }

    @Test
    void shouldReadTheLongestDelayAndRefuseAnOrderThatIsNoInt() {
        String vm = new VmId(1, 1) + " memory=5 ";
        assertEquals(
                Duration.ofDays(24),
                ExportLines.readLine(vm + "delay=2073600000 name=web", POOL)
                        .vm()
                        .startDelay());
        assertThrows(LivesetException.class, () -> ExportLines.readLine(vm + "order=4294967297 name=web", POOL));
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
            LivesetException refused = assertThrows(
                    LivesetException.class, () -> ExportLines.read(List.of("# VMs", "", line), POOL), line);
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
        List<String> lines = List.of(ExportLines.write(web.record(POOL), POOL));
        PoolConfig other = new PoolConfig(
                "P",
                POOL.generation(),
                List.of(POOL.host(1), POOL.host(2), host(4, "alpha")),
                TimingPresets.balanced(),
                PoolConfig.Mode.STRICT);

        assertEquals(
                "failback=yes prefer=0,2 together=4",
                ExportLines.read(lines, other)
                        .get(0)
                        .vm()
                        .record(other)
                        .attributes()
                        .text());
    }
}
