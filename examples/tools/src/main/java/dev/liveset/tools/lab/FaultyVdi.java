package dev.liveset.tools.lab;

import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A statefile whose I/O hangs or fails while its storage cable is unplugged. */
final class FaultyVdi implements StatefileVdi {
    private final StatefileVdi delegate;
    private final Cables cables;

    FaultyVdi(StatefileVdi delegate, Cables cables) {
        this.delegate = delegate;
        this.cables = cables;
    }

    @Override
    public long sizeBytes() throws IOException {
        cables.passStorage();
        return delegate.sizeBytes();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        cables.passStorage();
        delegate.read(offset, into);
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        cables.passStorage();
        delegate.write(offset, from);
    }

    @Override
    public String warning() {
        return delegate.warning();
    }

    @Override
    public boolean allowsConcurrentCalls() {
        return delegate.allowsConcurrentCalls();
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
