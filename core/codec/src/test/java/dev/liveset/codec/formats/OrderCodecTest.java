package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.VmId;
import dev.liveset.answers.Refusal;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.TestPool;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.packet.CommandLayout;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.CommandPacket.State;
import dev.liveset.recovery.table.CommandPacket.Ticket;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class OrderCodecTest {
    private static final VmId VM = new VmId(0x0123456789abcdefL, 0xfedcba9876543210L);
    private static final PoolKeys KEYS = PoolKeys.of(new byte[16]);
    private static final Attributes RACK = new Attributes("rack=a");
    private static final Ticket TICKET = new Ticket(77, -5);

    private final OrderCodec giver = new OrderCodec(TestPool.strict(), 0, KEYS);
    private final OrderCodec master = new OrderCodec(TestPool.strict(), 1, KEYS);

    private static List<PoolCommand> allKinds() {
        VmRecord full = new VmRecord(
                VM,
                "Datenbank ä",
                4096,
                VmRecord.Protection.BEST_EFFORT,
                -1,
                500,
                5,
                3,
                true,
                true,
                null,
                null,
                true,
                VmRecord.Hold.NONE,
                Attributes.NONE);
        return List.of(
                new PoolCommand.EnableHa(true),
                new PoolCommand.EnableHa(false),
                new PoolCommand.SetHostFailuresToTolerate(-3),
                new PoolCommand.DefineVm(full),
                new PoolCommand.DefineVm(full.withAttributes(RACK)),
                new PoolCommand.AddVm(full),
                new PoolCommand.AddVm(full.withAttributes(RACK)),
                new PoolCommand.Protect(full),
                new PoolCommand.Protect(full.withAttributes(RACK)),
                new PoolCommand.EditVm(full, Set.of(VmSetting.MEMORY)),
                new PoolCommand.EditVm(full.withAttributes(RACK), Set.of(VmSetting.ORDER, VmSetting.ATTRIBUTES)),
                new PoolCommand.EditHost(2, RACK),
                new PoolCommand.EditPool(RACK),
                new PoolCommand.EditPool(Attributes.NONE),
                new PoolCommand.Maintenance(2, false, false),
                new PoolCommand.Maintenance(2, true, false),
                new PoolCommand.LeaveForReboot(2),
                new PoolCommand.HostOn(2),
                new PoolCommand.PoolOff(),
                new PoolCommand.PoolOn(),
                new PoolCommand.RemoveVm(VM),
                new PoolCommand.StartVm(VM, -1),
                new PoolCommand.ShutdownVm(VM),
                new PoolCommand.MoveVm(VM, 2),
                new PoolCommand.ConfirmHostDead(2, 1_700_000_000_000L));
    }

    @Test
    void shouldBringEveryKindOfOrderOver() {
        assertEquals(
                Arrays.stream(PoolCommand.class.getPermittedSubclasses()).collect(Collectors.toSet()),
                allKinds().stream().map(PoolCommand::getClass).collect(Collectors.toSet()));
        for (PoolCommand command : allKinds()) {
            CommandPacket order = CommandPacket.of(0, 1, 9, 4, TICKET, command);
            assertEquals(order, master.decode(giver.encode(order), 0));
        }
    }

    @Test
    void shouldBringTheFlagOfEachOrderOver() {
        for (PoolCommand command : List.of(
                new PoolCommand.StartVm(VM, 2, true),
                new PoolCommand.ShutdownVm(VM, true),
                new PoolCommand.MoveVm(VM, 2, true),
                new PoolCommand.Maintenance(2, false, true))) {
            CommandPacket order = CommandPacket.of(0, 1, 9, 4, TICKET, command);
            assertEquals(order, master.decode(giver.encode(order), 0));
        }
    }

    /** The checksums are those of the datagrams that 0.7.0 sends for the same commands. */
    @Test
    void shouldSendEveryOrderAsTheLastReleaseDoes() {
        List<String> sums = new ArrayList<>();
        for (PoolCommand command : allKinds()) {
            CRC32C sum = new CRC32C();
            sum.update(giver.encode(CommandPacket.of(0, 1, 9, 4, TICKET, command)));
            sums.add(Long.toHexString(sum.getValue()));
        }
        assertEquals(
                "de6e5f5d 95faf06 27dd0c95 7179afa6 b85546c5 13f7a709 e68e02a7 15afde44 556a7753 fdccaf55 fd5bb38b"
                        + " 88ec88bc 65bf0a9e 931cf30 b86cbb9e 6e34d60c 482a778a cb7847d1 cb265ee1 36e5b6ae 153572b2"
                        + " 9af188f7 228b61b0 353c464d afa331d6",
                String.join(" ", sums));
    }

    @Test
    void shouldBringEveryAnswerBackAndCutALongOne() {
        CommandPacket order = CommandPacket.of(0, 1, 9, 4, Ticket.NONE, new PoolCommand.EnableHa(true));
        for (State state : State.values()) {
            CommandPacket answer = order.answer(TICKET, state, "VM db1 läuft.");
            assertEquals(answer, giver.decode(master.encode(answer), 1));
        }
        CommandPacket longest = giver.decode(master.encode(order.answer(TICKET, State.REFUSED, "ä".repeat(9_999))), 1);
        assertEquals("ä".repeat(CommandLayout.TEXT_BYTES / 2 - 1), longest.sentence());
    }

    private static CommandPacket answer(State state, String text, Reason reason, long unchangedIn) {
        return new CommandPacket(1, 0, 9, 4, TICKET, null, state, text, reason, unchangedIn, false);
    }

    @Test
    void shouldCarryEachReasonWhateverTheTextSays() {
        for (Reason reason : Reason.values()) {
            CommandPacket answer = answer(State.REFUSED, "The pool has no host 7.", reason, 0);
            assertEquals(answer, giver.decode(master.encode(answer), 1));
        }
        CommandPacket unchanged = answer(State.DONE, "", Reason.NONE, 1L << 40);
        assertEquals(unchanged, giver.decode(master.encode(unchanged), 1));
    }

    @Test
    void shouldKnowABusyPoolWhateverTheTextSays() {
        CommandPacket order = CommandPacket.of(0, 1, 9, 4, Ticket.NONE, new PoolCommand.EnableHa(true));
        for (Refusal sent : List.of(Refusal.POOL_BUSY, Refusal.TOO_MANY_COMMANDS, Refusal.MASTER_NOT_READY)) {
            CommandResult reworded = CommandResult.refused(sent.of()).withSentence("x".repeat(999));
            CommandResult received = giver.decode(master.encode(order.answer(TICKET, reworded)), 1)
                    .result();

            assertEquals(Reason.BUSY, received.reason());
            assertEquals(sent == Refusal.POOL_BUSY, received.is(Refusal.POOL_BUSY));
        }
    }

    @Test
    void shouldAgreeWithTheLastReleaseOnABusyPool() {
        String sentByIt = "Nothing is commanded while the heartbeat disk is away or the hosts settle who is in the"
                + " liveset; try again in a moment.";
        String expectedByIt = "The pool cannot accept commands while it is handling a failure or the statefile is"
                + " unavailable. Try again in a moment.";
        CommandResult received = giver.decode(master.encode(answer(State.REFUSED, sentByIt, Reason.BUSY, 0)), 1)
                .result();

        assertTrue(received.is(Refusal.POOL_BUSY));
        assertEquals(expectedByIt, received.sentence());
    }

    @Test
    void shouldTakeTheReasonOfALaterReleaseForOther() {
        assertEquals(Reason.OTHER, reasonWithLastByte(answer(State.REFUSED, "No.", Reason.BUSY, 0), 200));
    }

    private Reason reasonWithLastByte(CommandPacket answer, int value) {
        try (CheckedMemory memory = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES)) {
            memory.copyFrom(master.encode(answer), 0);
            memory.putByte(CommandLayout.ANSWER_REASON, (byte) value);
            KEYS.seal()
                    .put(
                            memory,
                            0,
                            CommandLayout.CRC,
                            CommandLayout.CONTENT,
                            CommandLayout.BYTES - CommandLayout.CONTENT);
            ByteBuffer datagram = ByteBuffer.allocate(CommandLayout.BYTES);
            memory.copyTo(0, CommandLayout.BYTES, datagram);
            return giver.decode(datagram.flip(), 1).reason();
        }
    }

    @Test
    void shouldBelieveNothingThatIsDamagedForgedOrNotForThisHost() {
        CommandPacket order = CommandPacket.of(0, 1, 9, 4, TICKET, new PoolCommand.ShutdownVm(VM));
        ByteBuffer sound = giver.encode(order);
        for (int at = 0; at < sound.limit(); at++) {
            ByteBuffer damaged =
                    ByteBuffer.allocate(sound.limit()).put(sound.duplicate()).flip();
            damaged.put(at, (byte) (damaged.get(at) ^ 4));
            assertNull(master.decode(damaged, 0), "byte " + at);
        }
        assertNull(master.decode(sound, 2), "from another host's address");
        assertNull(master.decode(sound, -1), "from a stranger's address");
        assertNull(new OrderCodec(TestPool.strict(), 2, KEYS).decode(sound, 0), "for another host");
        OrderCodec stranger = new OrderCodec(
                TestPool.strict(), 0, PoolKeys.of(new byte[] {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1}));
        assertNull(master.decode(stranger.encode(order), 0), "sealed by another key");
        PoolConfig next = TestPool.of("c0ffee00-1234-4567-89ab-cdef01234568", TestPool.IDS, PoolConfig.Mode.STRICT);
        assertNull(master.decode(new OrderCodec(next, 0, KEYS).encode(order), 0), "of another generation");
        assertEquals(order, master.decode(sound, 0));
    }

    @Test
    void shouldBeNoHeartbeatForAHostThatDoesNotKnowOrders() {
        ByteBuffer order = giver.encode(CommandPacket.of(0, 1, 9, 4, TICKET, new PoolCommand.EnableHa(true)));
        assertTrue(OrderCodec.isOrder(order));
        HeartbeatMessage untouched = new HeartbeatMessage();
        try (PoolCodec heartbeats = new PoolCodec(TestPool.strict(), 1, KEYS);
                PoolCodec sender = new PoolCodec(TestPool.strict(), 0, KEYS)) {
            assertEquals(PacketStatus.WRONG_SIGNATURE, heartbeats.decodeHeartbeat(order, 0, untouched));
            assertEquals(0, untouched.incarnation);
            ByteBuffer beat = ByteBuffer.allocate(PoolCodec.PACKET_BYTES);
            sender.encodeHeartbeat(new HeartbeatMessage(), beat);
            assertFalse(OrderCodec.isOrder(beat));
        }
        assertNotEquals(PoolCodec.PACKET_BYTES, CommandLayout.BYTES);
    }

    @Test
    void shouldRefuseANameThatNoTableCanHold() {
        VmRecord vm = VmRecord.agile(VM, "x".repeat(64), 1, VmRecord.Protection.RESTART);
        CommandPacket order = CommandPacket.of(0, 1, 9, 4, TICKET, new PoolCommand.DefineVm(vm));
        assertThrows(IllegalArgumentException.class, () -> giver.encode(order));
    }
}
