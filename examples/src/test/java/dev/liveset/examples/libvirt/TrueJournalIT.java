package dev.liveset.examples.libvirt;

import static dev.liveset.examples.libvirt.DaemonPair.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three daemons migrate a real guest, which also crashes. Each host's journal must equal what the guest has logged. */
@Tag("slow")
class TrueJournalIT extends OperatorStory {
    @Override
    List<String> hosts() {
        return List.of("h1", "h2", "h3");
    }

    @Test
    void shouldRecordAFewMigrationsAndCrashes() throws Exception {
        play("few", 4, 2);
    }

    @Test
    @Tag("release")
    void shouldRecordAHundredMigrationsAndTwentyCrashes() throws Exception {
        play("many", 100, 20);
    }

    private void play(String vm, int migrations, int crashes) throws Exception {
        protect(vm);
        UUID id = UUID.fromString(order("vm get " + vm + " uuid").strip());
        List<String> expected = new ArrayList<>(List.of("VM_STARTED on h1"));
        Random random = new Random(1);
        String host = "h1";
        try (PoolClient pool = connect("h1")) {
            for (int done = 1; done <= migrations; done++) {
                String to = hosts().get((hosts().indexOf(host) + 1 + random.nextInt(2)) % 3);
                UUID destination = UUID.fromString(LibvirtPair.id(to));
                var result = pool.operations().migrate(id, destination).done().get(3, TimeUnit.MINUTES);
                assertEquals(to, hostOf(vm), result::sentence);
                expected.add("VM_MIGRATED on " + to);
                host = to;
                if (done % (migrations / crashes) == 0) {
                    long boots = boots(vm);
                    pair.type(host, "kill -KILL $(cat /run/libvirt/qemu/" + vm + ".pid)");
                    await(vm + " has booted again", () -> boots(vm) > boots);
                    expected.add("VM_DOWN on " + host);
                    host = hostOf(vm);
                    expected.add("VM_STARTED on " + host);
                }
            }
        }
        assertCountsOn(vm);
        stop(vm);
        expected.add("VM_STOPPED on " + host);

        assertEquals(1 + crashes, boots(vm), "the guest has booted for each crash, and for no migration");
        for (String asked : hosts()) {
            try (PoolClient pool = connect(asked)) {
                boolean unused = DaemonPair.within(
                        Duration.ofSeconds(20), () -> runs(pool, id).equals(expected));
                assertEquals(expected, runs(pool, id), "the journal of " + asked);
            }
        }
    }

    private PoolClient connect(String host) {
        return PoolClient.connect(directory.resolve(host + ".state"));
    }

    private String hostOf(String vm) {
        return String.join(
                " and ",
                hosts().stream().filter(host -> pair.machines.runs(host, vm)).toList());
    }

    private long boots(String vm) throws IOException {
        return WitnessGuest.lines(log(vm)).stream()
                .map(line -> line.substring(0, 8))
                .distinct()
                .count();
    }

    private static List<String> runs(PoolClient pool, UUID vm) {
        return pool.journal().history(vm).stream()
                .filter(event -> event instanceof JournalEvent.VmEvent)
                .filter(event ->
                        event.type() != JournalEvent.Type.VM_ADDED && event.type() != JournalEvent.Type.VM_NOTICE)
                .map(event -> event.type() + " on " + event.hostName())
                .toList();
    }
}
