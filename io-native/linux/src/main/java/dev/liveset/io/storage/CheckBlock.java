package dev.liveset.io.storage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The layout of the 4096-byte block that each participant of a storage check writes. It holds a counter, and the
 * highest counter read from each other participant. The rest repeats the counter, which makes a torn write visible.
 */
final class CheckBlock {
    static final int BYTES = 4096;
    static final int PLACES = 64;

    private static final long MAGIC = 0x6b63656863766c6cL;
    private static final int RUN_ID = 8;
    private static final int NUMBER = 16;
    private static final int ECHOES = 24;
    private static final int REST = ECHOES + PLACES * 2 * Long.BYTES;

    private CheckBlock() {}

    /**
     * Page-aligned memory, which every device takes.
     *
     * @param blocks how many blocks it has room for
     */
    static ByteBuffer memory(int blocks) {
        return ByteBuffer.allocateDirect((blocks + 1) * BYTES)
                .alignedSlice(BYTES)
                .slice(0, blocks * BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Completes the block. Call {@link #echo} first. */
    static void seal(ByteBuffer block, long runId, long number) {
        block.putLong(0, MAGIC);
        block.putLong(RUN_ID, runId);
        block.putLong(NUMBER, number);
        for (int at = REST; at < BYTES; at += Long.BYTES) {
            block.putLong(at, number);
        }
    }

    /** Records the highest counter read from another participant. */
    static void echo(ByteBuffer block, int place, long runId, long number) {
        block.putLong(ECHOES + place * 16, runId);
        block.putLong(ECHOES + place * 16 + Long.BYTES, number);
    }

    static boolean isThere(ByteBuffer all, int place) {
        return all.getLong(place * BYTES) == MAGIC;
    }

    static boolean isTorn(ByteBuffer all, int place) {
        long number = number(all, place);
        for (int at = REST; at < BYTES; at += Long.BYTES) {
            if (all.getLong(place * BYTES + at) != number) {
                return true;
            }
        }
        return false;
    }

    static long runId(ByteBuffer all, int place) {
        return all.getLong(place * BYTES + RUN_ID);
    }

    static long number(ByteBuffer all, int place) {
        return all.getLong(place * BYTES + NUMBER);
    }

    /**
     * The highest counter of participant {@code of} in the given run that the participant at {@code place} has read; 0
     * for none.
     */
    static long echoOf(ByteBuffer all, int place, int of, long runId) {
        int at = place * BYTES + ECHOES + of * 16;
        return all.getLong(at) == runId ? all.getLong(at + Long.BYTES) : 0;
    }
}
