package dev.liveset.codec.region;

import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The attributes of the last pool table's VMs, with their bytes, so that a change encodes or parses only its own. Like
 * a {@link VmRecordCache}, an instance serves either for encoding or for decoding. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // An edit replaces the object.
final class AttributeCache {
    /** @param bare the record as it was decoded, without its attributes */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Known(VmRecord bare, VmRecord whole, byte[] entry) {}

    /** More than the commands that share one write. */
    private static final int LOOK_AHEAD = 256;

    private List<Known> former = List.of();
    private List<Known> present = new ArrayList<>();
    private int cursor;
    private byte[] scratch = new byte[0];

    /** Starts a table. Its VMs with attributes must then be passed in their order. */
    void begin() {
        former = present;
        present = new ArrayList<>(former.size() + 1);
        cursor = 0;
    }

    /** Returns the VM's {@link AttributeEntry}. */
    byte[] encode(VmRecord vm) {
        Known known = find(vm);
        if (known == null || known.whole.attributes() != vm.attributes()) {
            known = new Known(vm, vm, AttributeEntry.encode(vm.attributes()));
        }
        present.add(known);
        return known.entry;
    }

    /** Returns the record with the attributes of the entry that has this many bytes, or null if it is malformed. */
    VmRecord decode(VmRecord bare, CheckedMemory memory, int at, int bytes) {
        scratch = scratch.length < bytes ? new byte[bytes] : scratch;
        memory.getBytes(at, scratch, 0, bytes);
        Known known = find(bare);
        if (known == null || !Arrays.equals(known.entry, 0, known.entry.length, scratch, 0, bytes)) {
            Attributes read = AttributeEntry.decode(memory, at, at + bytes);
            if (read == null) {
                return null;
            }
            known = new Known(bare, bare.withAttributes(read), Arrays.copyOf(scratch, bytes));
        } else if (known.bare != bare) {
            known = new Known(bare, bare.withAttributes(known.whole.attributes()), known.entry);
        }
        present.add(known);
        return known.whole;
    }

    /** VMs keep their order. A short search gets past those that were removed, or have lost their attributes. */
    private Known find(VmRecord vm) {
        for (int at = cursor; at < Math.min(former.size(), cursor + LOOK_AHEAD); at++) {
            Known known = former.get(at);
            if (known.bare == vm || known.bare.vm().equals(vm.vm())) {
                cursor = at + 1;
                return known;
            }
        }
        return null;
    }
}
