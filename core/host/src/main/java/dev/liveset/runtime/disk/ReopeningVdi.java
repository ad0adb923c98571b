package dev.liveset.runtime.disk;

import dev.liveset.codec.InPlaceReads;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A disk that is opened again by its name while it fails, because a handle does not survive a remount or a new login to
 * the storage. The {@link DiskSearch} runs on a thread of its own, so it delays no call to the old handle, which may
 * still recover.
 */
final class ReopeningVdi implements StatefileVdi, InPlaceReads {
    private enum Call {
        READ,
        READ_IN_PLACE,
        WRITE
    }

    private final DiskSearch search;
    private final Consumer<BooleanSupplier> repeater;
    private volatile StatefileVdi disk;
    private volatile boolean isFailing;
    /** Whether a thread runs the search. */
    private boolean isSearching;

    /** @param repeater runs a task on another thread, with pauses, until it returns false */
    ReopeningVdi(StatefileVdi disk, DiskSearch search, Consumer<BooleanSupplier> repeater) {
        this.disk = disk;
        this.search = search;
        this.repeater = repeater;
    }

    @Override
    public long sizeBytes() throws IOException {
        return disk.sizeBytes();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        call(Call.READ, offset, into);
    }

    @Override
    public void readInPlace(long offset, ByteBuffer into) throws IOException {
        call(Call.READ_IN_PLACE, offset, into);
    }

    @Override
    public boolean keeps(ByteBuffer buffer) {
        return disk instanceof InPlaceReads inPlace && inPlace.keeps(buffer);
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        call(Call.WRITE, offset, from);
    }

    private void call(Call call, long offset, ByteBuffer buffer) throws IOException {
        StatefileVdi found = isFailing ? search.take() : null;
        if (found != null) {
            search.discard(disk);
            disk = found;
        }
        try {
            if (call == Call.WRITE) {
                disk.write(offset, buffer);
                search.outdate();
            } else if (call == Call.READ_IN_PLACE && disk instanceof InPlaceReads inPlace) {
                inPlace.readInPlace(offset, buffer);
            } else {
                disk.read(offset, buffer);
            }
            isFailing = false;
        } catch (IOException e) {
            onFailure();
            throw search.explain(e);
        }
    }

    private synchronized void onFailure() {
        isFailing = true;
        if (!isSearching) {
            isSearching = true;
            repeater.accept(this::searchOn);
        }
    }

    private boolean searchOn() {
        if (isFailing) {
            search.step();
            return true;
        }
        search.end();
        synchronized (this) {
            isSearching = isFailing;
            return isSearching;
        }
    }

    @Override
    public String warning() {
        return disk.warning();
    }

    @Override
    public void close() throws IOException {
        isFailing = false;
        disk.close();
    }
}
