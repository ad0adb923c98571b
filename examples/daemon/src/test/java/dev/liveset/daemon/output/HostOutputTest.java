package dev.liveset.daemon.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.daemon.support.TestPool;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.member.view.StatusLines;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.runtime.host.PoolListener;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostOutputTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final HostOutput lines =
            new HostOutput(new PrintStream(out, false, StandardCharsets.UTF_8), System.nanoTime());
    private final PoolListener agent = new StatusLines(lines::say).of(TestPool.POOL);

    private static PoolStatus status(long liveset, int master, boolean armed, int weight, List<Claim> claims) {
        return new PoolStatus(
                0,
                Phase.STARTED,
                PoolState.ACTIVE,
                liveset,
                liveset,
                liveset,
                liveset,
                0,
                true,
                false,
                master,
                armed,
                weight,
                -1,
                TestPool.TABLE,
                claims,
                liveset != 0);
    }

    /** Everything said so far: the last line comes out of the queue behind all others. */
    private List<String> said() {
        lines.fencing("over");
        List<String> all = out.toString(StandardCharsets.UTF_8).lines().toList();
        assertTrue(all.get(all.size() - 1).matches("\\d+\\.\\d fencing: over"), all::toString);
        return all.subList(0, all.size() - 1).stream()
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .toList();
    }

    @Test
    void shouldSayTheStateInWordsWhenItChangesAndNotWhenOnlyOtherThingsDo() {
        List<Claim> web = List.of(new Claim(new VmId(0, 7), new Permit(64, 1, 0, 1), ClaimState.RUNNING));
        agent.onEvent(new PoolEvent.StatusChanged(status(0, -1, false, 1, List.of())));
        agent.onEvent(new PoolEvent.StatusChanged(status(0b111, 0, true, 1, web)));
        agent.onEvent(new PoolEvent.StatusChanged(status(0b111, 0, true, 2, web)));
        assertEquals(
                List.of(
                        "offline, liveset nobody, master nobody, not armed, runs nothing",
                        "online, liveset h1 h2 h3, master h1, armed, runs web"),
                said());
    }

    @Test
    void shouldNameOnlyTheChangesOnAHostWithManyVms() {
        List<Claim> claims = IntStream.range(7, 17)
                .mapToObj(vm -> new Claim(new VmId(0, vm), new Permit(64, vm, 0, 1), ClaimState.RUNNING))
                .toList();
        agent.onEvent(new PoolEvent.StatusChanged(status(0b111, 0, true, 1, claims.subList(1, 10))));
        agent.onEvent(new PoolEvent.StatusChanged(status(0b111, 0, true, 1, claims)));
        agent.onEvent(new PoolEvent.StatusChanged(status(0b011, 0, true, 1, claims)));
        agent.onEvent(new PoolEvent.StatusChanged(status(0b011, 0, true, 1, claims.subList(1, 10))));
        assertEquals(
                List.of(
                        "runs 10 VMs, now web",
                        "online, liveset h1 h2, master h1, armed, runs 10 VMs",
                        "runs 9 VMs, no longer web"),
                said().stream().skip(2).toList());
    }

    @Test
    void shouldHaveSaidWhyItFencesWhenTheResetComes() {
        agent.onEvent(new PoolEvent.HostRemoved(new Verdict(VerdictCode.HOST_REMOVED, 2, List.of()), 1));
        lines.fencing("no\u001b[2J\nway");
        String text = out.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains("removed h3: it stopped responding"), text);
        assertTrue(text.endsWith("fencing: no.[2J.way\n"), text);
    }

    @Test
    void shouldSayOnceWhyItCannotJoinHoweverOftenItTries() {
        lines.stopped("no disk");
        lines.stopped("no disk");
        lines.joined();
        lines.stopped("no disk");
        assertEquals(List.of("not joined: no disk", "joined", "stopped: no disk"), said());
    }
}
