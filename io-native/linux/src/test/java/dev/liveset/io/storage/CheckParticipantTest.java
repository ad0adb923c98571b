package dev.liveset.io.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Runs two participants in turn on disks that are suitable for a statefile, and on some that are not. */
class CheckParticipantTest {
    private static final long STEP_NANOS = 20_000_000;

    private final byte[] disk = new byte[CheckBlock.PLACES * CheckBlock.BYTES];
    private long now;
    private long lives;

    /** A disk as it must be. */
    private class Disk implements StatefileVdi {
        @Override
        public long sizeBytes() {
            return disk.length;
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            into.put(disk, (int) offset, into.remaining());
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            from.get(disk, (int) offset, from.remaining());
        }

        @Override
        public void close() {}
    }

    private String troubles(UnaryOperator<StatefileVdi> first) {
        CheckParticipant one = new CheckParticipant(first.apply(new Disk()), 0, ++lives, () -> now);
        CheckParticipant other = new CheckParticipant(new Disk(), 1, ++lives, () -> now);
        for (int step = 0; step < 400; step++) {
            one.step();
            other.step();
            now += STEP_NANOS;
        }
        return String.join("\n", one.troubles()) + String.join("\n", other.troubles());
    }

    @Test
    void shouldFindNothingWrongWithASoundDisk() {
        assertEquals("", troubles(vdi -> vdi));
    }

    @Test
    void shouldFailADiskWhoseReadsAreCached() {
        String troubles = troubles(vdi -> new Disk() {
            private byte[] cached;

            @Override
            public void read(long offset, ByteBuffer into) {
                cached = cached == null ? disk.clone() : cached;
                System.arraycopy(disk, 0, cached, 0, CheckBlock.BYTES); // It knows what itself has written.
                into.put(cached, (int) offset, into.remaining());
            }
        });
        assertTrue(troubles.contains("do not see this machine's writes within 2 s"), troubles);
    }

    @Test
    void shouldFailADiskWhoseWritesAreCached() {
        String troubles = troubles(vdi -> new Disk() {
            private final byte[] cached = new byte[CheckBlock.BYTES];
            private int writes;

            @Override
            public void write(long offset, ByteBuffer from) throws IOException {
                from.duplicate().get(cached);
                if (writes++ < 20) {
                    super.write(offset, from);
                }
            }

            @Override
            public void read(long offset, ByteBuffer into) throws IOException {
                super.read(offset, into.duplicate());
                into.put(cached);
            }
        });
        assertTrue(troubles.contains("do not see this machine's writes within 2 s"), troubles);
    }

    @Test
    void shouldFailADiskThatLosesWritesOrShowsOlderOnes() {
        assertTrue(troubles(vdi -> new Disk() {
                    private int writes;

                    @Override
                    public void write(long offset, ByteBuffer from) throws IOException {
                        if (++writes % 50 != 0) {
                            super.write(offset, from);
                        }
                    }
                })
                .contains("missing when it was read back"));
        assertTrue(troubles(vdi -> new Disk() {
                    private byte[] older = disk.clone();
                    private int reads;

                    @Override
                    public void read(long offset, ByteBuffer into) throws IOException {
                        if (++reads % 50 == 0) {
                            into.put(older);
                        } else {
                            older = reads % 50 == 40 ? disk.clone() : older;
                            super.read(offset, into);
                        }
                    }
                })
                .contains("older block than the previous read"));
    }

    @Test
    void shouldTellWhatFailsAndNotMindATornBlock() {
        assertTrue(troubles(vdi -> new Disk() {
                    private int reads;

                    @Override
                    public void read(long offset, ByteBuffer into) throws IOException {
                        if (++reads % 100 == 0) {
                            throw new IOException("no path");
                        }
                        super.read(offset, into);
                    }
                })
                .contains("A request failed: no path. (4 of 800 requests)"));
        assertEquals("", troubles(vdi -> new Disk() {
            private int reads;

            @Override
            public void read(long offset, ByteBuffer into) throws IOException {
                int at = into.position();
                super.read(offset, into);
                if (++reads % 10 == 0) {
                    into.putLong(at + 2 * CheckBlock.BYTES - Long.BYTES, 1);
                }
            }
        }));
    }

    @Test
    void shouldFailStorageThatHangs() throws Exception {
        CheckThreads check = new CheckThreads(200_000_000);
        CountDownLatch held = new CountDownLatch(1);
        Disk hanging = new Disk() {
            @Override
            public void write(long offset, ByteBuffer from) throws IOException {
                try {
                    held.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                super.write(offset, from);
            }
        };
        assertThrows(TimeoutException.class, () -> check.take(() -> hanging, new int[] {0}, 50_000_000));
        assertThrows(TimeoutException.class, () -> check.once(() -> held.await(1, TimeUnit.HOURS)));
        held.countDown();
        assertEquals(1, check.take(Disk::new, new int[] {0}, 1).size());
    }
}
