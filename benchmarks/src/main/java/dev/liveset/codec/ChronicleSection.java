package dev.liveset.codec;

import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import org.agrona.concurrent.UnsafeBuffer;

/** Chronicle Bytes with its default settings. It checks no bounds. */
final class ChronicleSection extends PlainSection {
    private final PointerBytesStore store = BytesStore.nativePointer();

    ChronicleSection() {
        store.set(new UnsafeBuffer(owner).addressOffset(), owner.capacity());
    }

    @Override
    int getInt(int offset) {
        return store.readInt(offset);
    }

    @Override
    long getLong(int offset) {
        return store.readLong(offset);
    }

    @Override
    void putInt(int offset, int value) {
        store.writeInt(offset, value);
    }

    @Override
    void putLong(int offset, long value) {
        store.writeLong(offset, value);
    }
}
