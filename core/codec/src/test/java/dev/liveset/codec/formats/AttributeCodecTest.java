package dev.liveset.codec.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.Samples;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.TestPool;
import dev.liveset.codec.packet.CommandLayout;
import dev.liveset.codec.region.AttributeCodec;
import dev.liveset.codec.region.PoolTableCodec;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.CommandPacket;
import dev.liveset.recovery.table.CommandPacket.Ticket;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.recovery.table.VmSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Attributes on the statefile and in commands, and what an older release sees of them. */
class AttributeCodecTest {
    private static final Attributes RACK = Attributes.NONE.with(Attribute.RACK, "Süd");
    private static final VmRecord WEB = VmRecord.agile(new VmId(1, 2), "web", 512, VmRecord.Protection.RESTART);
    private static final VmRecord PREFERRING = WEB.withAttributes(new Attributes("prefer=0,2 later-release=1"));
    private static final int BLOCK = SlotLayout.CONTENT + PoolTableCodec.bytes(0, 1);
    private static final PoolKeys KEYS = PoolKeys.of(new byte[16]);

    private final PoolCodec codec = new PoolCodec(TestPool.strict(), 0, KEYS);

    private static PoolTable table(long sequence) {
        return new PoolTable(
                64,
                sequence,
                true,
                1,
                List.of(),
                List.of(PREFERRING),
                false,
                PoolIntent.NONE,
                Attributes.NONE.with(Attribute.TOLERATE_RACK, true),
                List.of(Attributes.NONE, RACK));
    }

    @Test
    void shouldUseOnlyBytesThatOlderReleasesIgnore() {
        byte[] with = TableFile.encode(codec, 3, table(9));
        assertEquals(table(9), TableFile.decode(codec, 3, with));
        byte[] without = TableFile.encode(codec, 3, Samples.plainTable(64, 9, true, 1, List.of(), List.of(WEB)));
        assertTrue(Arrays.equals(with, 0, SlotLayout.CRC, without, 0, SlotLayout.CRC));
        assertTrue(Arrays.equals(with, SlotLayout.FLAGS + 1, BLOCK, without, SlotLayout.FLAGS + 1, BLOCK));
        assertEquals(4, with[SlotLayout.FLAGS]);
    }

    @Test
    void shouldRejectASlotWhoseBlockIsDamagedOrOutdated() {
        byte[] sound = TableFile.encode(codec, 3, table(9));
        for (int at = BLOCK; at < BLOCK + AttributeCodec.bytes(table(9)); at++) {
            byte[] damaged = sound.clone();
            damaged[at] ^= 0x40;
            assertNull(TableFile.decode(codec, 3, damaged), "byte " + at);
        }
        byte[] torn = TableFile.encode(codec, 3, table(8));
        System.arraycopy(sound, 0, torn, 0, BLOCK);
        assertNull(TableFile.decode(codec, 3, torn));
    }

    @Test
    void shouldSignTheBlockAgainWithANewKey() throws IOException {
        byte[] next = "the new key of the pool".getBytes(StandardCharsets.US_ASCII);
        ImageVdi disk = ImageVdi.ofSize(StatefileFormat.sizeBytes(TestPool.strict(), 1));
        StatefileFormat.format(disk, TestPool.strict(), 1, KEYS);
        try (StatefileStore before = store(KEYS, disk);
                StatefileStore during = store(PoolKeys.of(next, new byte[16]), disk);
                StatefileStore after = store(PoolKeys.of(next), disk)) {
            before.writeTable(table(9), 1);
            during.reseal();
            assertEquals(new RegionContent(RegionStatus.VALID, table(9)), after.readRegion(0, RegionKind.MASTER));
        }
    }

    private static StatefileStore store(PoolKeys keys, ImageVdi disk) {
        return new StatefileStore(new PoolCodec(TestPool.strict(), 0, keys), 5, disk);
    }

    @Test
    void shouldSendAttributesAsAKindThatAnOlderMasterDrops() {
        try (OrderCodec sender = new OrderCodec(TestPool.strict(), 0, KEYS);
                OrderCodec master = new OrderCodec(TestPool.strict(), 1, KEYS)) {
            for (PoolCommand command : List.of(
                    PoolCommand.add(PREFERRING),
                    new PoolCommand.DefineVm(PREFERRING),
                    PoolCommand.edit(PREFERRING, Set.of(VmSetting.ATTRIBUTES, VmSetting.NAME)),
                    PoolCommand.editHost(2, RACK),
                    PoolCommand.editPool(Attributes.NONE.with(Attribute.TOLERATE_RACK, false)))) {
                ByteBuffer datagram = sender.encode(CommandPacket.of(0, 1, 9, 4, Ticket.NONE, command));
                assertEquals(command, master.decode(datagram, 0).command());
                assertEquals(15, datagram.order(ByteOrder.LITTLE_ENDIAN).getInt(CommandLayout.KIND));
            }
        }
    }
}
