package org.example.stack.modules;

import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/** A statefile that warns the operator through Liveset when the storage array has lost its redundancy. */
public final class MonitoredDisk implements StatefileVdi {
    private final StatefileVdi disk;
    private final BooleanSupplier isDegraded;

    /** @param isDegraded the array's last known state; must not block */
    public MonitoredDisk(StatefileVdi disk, BooleanSupplier isDegraded) {
        this.disk = disk;
        this.isDegraded = isDegraded;
    }

    @Override
    public long sizeBytes() throws IOException {
        return disk.sizeBytes();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        disk.read(offset, into);
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        disk.write(offset, from);
    }

    @Override
    public String warning() {
        return isDegraded.getAsBoolean()
                ? "The array that holds the statefile is degraded. Replace its failed disk."
                : disk.warning();
    }

    @Override
public boolean allowsConcurrentCalls() { return disk.allowsConcurrentCalls(); }

@Override
    public void close() throws IOException {
        disk.close();
    }
}
