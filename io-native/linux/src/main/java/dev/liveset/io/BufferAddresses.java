package dev.liveset.io;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;

/** Remembers the addresses of the last few direct buffers, because JNA allocates to find one. Keeps them alive, too. */
final class BufferAddresses {
    private final ByteBuffer[] buffers = new ByteBuffer[64];
    private final long[] addresses = new long[buffers.length];
    private int newest;

    /** Returns the address of the buffer's position. */
    @SuppressWarnings("ReferenceEquality")
    synchronized long of(ByteBuffer direct) {
        for (int i = 0; i < buffers.length; i++) {
            if (buffers[i] == direct) {
                return addresses[i] + direct.position();
            }
        }
        newest = (newest + 1) % buffers.length;
        buffers[newest] = direct;
        addresses[newest] = Pointer.nativeValue(Native.getDirectBufferPointer(direct));
        return addresses[newest] + direct.position();
    }
}
