package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.PoolClient;
import dev.liveset.member.control.Line;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CommandLanesTest {
    private static final String END = "\nidentity\nend";

    /** Each number is a command: 0 for the pool, and otherwise for one of ten VMs. The high ones are stops. */
    @Property(tries = 200)
    void shouldKeepTheOrderOfEachVmAndOfThePool(
            @ForAll @Size(max = 60) List<@IntRange(max = 20) Integer> commands, @ForAll @IntRange(max = 99) int luck) {
        List<Runnable> underWay = new ArrayList<>();
        CommandLanes lanes = new CommandLanes(underWay::add);
        List<CommandLanes.Lane> given = commands.stream()
                .map(number -> new CommandLanes.Lane(number == 0 ? null : "vm" + number % 10, number > 10))
                .toList();
        List<Integer> sent = new ArrayList<>();
        IntStream.range(0, given.size()).forEach(at -> lanes.add(given.get(at), () -> sent.add(at)));
        while (!underWay.isEmpty()) {
            assertTrue(underWay.size() <= CommandLanes.MOST_AT_ONCE + 1);
            underWay.remove((luck + sent.size() * 7) % underWay.size()).run();
        }

        assertEquals(given.size(), sent.size());
        for (int later = 0; later < given.size(); later++) {
            for (int earlier = 0; earlier < later; earlier++) {
                String one = given.get(earlier).vm();
                String other = given.get(later).vm();
                boolean isOrdered = one == null || other == null || one.equals(other);
                assertTrue(!isOrdered || sent.indexOf(earlier) < sent.indexOf(later), sent::toString);
            }
        }
    }

    @Test
    @Timeout(30)
    void shouldFinishAStopWhileTheCreationsOfOtherVmsHang() throws InterruptedException {
        CountDownLatch inFlight = new CountDownLatch(CommandLanes.MOST_AT_ONCE);
        CountDownLatch never = new CountDownLatch(1);
        try (PoolClient pool = PoolClient.over(request -> {
            if (request.contains("vm protect")) {
                inFlight.countDown();
                never.await();
            }
            Line reply =
                    request.contains("vm stop") ? Line.parse("accepted\tticket=1") : ValueText.of(CommandResult.OK);
            return "0\n" + reply + END;
        })) {
            for (int number = 0; number < 300; number++) {
                VmSpec vm =
                        VmSpec.builder(new UUID(1, number), "vm").memoryMib(1).build();
                var unused = pool.operations().protect(vm);
            }
            inFlight.await();

            assertEquals(
                    CommandResult.OK,
                    pool.operations().forceStop(new UUID(2, 1)).written().join());
        }
    }
}
