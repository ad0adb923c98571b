package dev.liveset.codec.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.VmId;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AttributeEntryTest {
    private static final int AT = 64;
    private static final VmRecord VM = VmRecord.agile(new VmId(1, 2), "web", 512, VmRecord.Protection.RESTART);

    private final CheckedMemory memory = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES);

    @AfterEach
    void close() {
        memory.close();
    }

    /** Returns the entry's size. */
    private int store(Attributes attributes) {
        byte[] entry = AttributeEntry.encode(attributes);
        memory.putBytes(AT, entry, 0, entry.length);
        return entry.length;
    }

    @Test
    void shouldReadAnEntryOnlyIfAllOfItLiesBeforeTheEnd() {
        for (Attributes attributes : List.of(Attributes.NONE, new Attributes("prefer=0", "a=1", "", ""))) {
            int bytes = store(attributes);

            assertEquals(attributes, AttributeEntry.decode(memory, AT, AT + bytes));
            for (int fewer = 0; fewer < bytes; fewer++) {
                assertNull(AttributeEntry.decode(memory, AT, AT + fewer));
            }
        }
    }

    @Test
    void shouldNotTakeAnEntryFromTheCacheThatHasOnlyKeptItsLength() {
        AttributeCache cache = new AttributeCache();
        for (String text : List.of("prefer=0", "prefer=1")) {
            Attributes attributes = new Attributes(text);
            cache.begin();

            assertEquals(
                    attributes, cache.decode(VM, memory, AT, store(attributes)).attributes());
        }
    }
}
