package dev.liveset.etcd;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.codec.FormatGuard;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the statefile in etcd, for pools without shared storage. Each block of 4096 bytes is one key, and blocks that
 * were never written read as zeros. Reads are linearizable and return a consistent snapshot. Writes of up to
 * {@value #BLOCKS_AT_ONCE} blocks are atomic.
 *
 * <p>A write that timed out is never applied after a later write from the same host. A write from a host that has died
 * is applied within 30 seconds or never. To provide both guarantees, each write is conditional on the current version
 * of an extra etcd key. Only this object writes that key, and the key expires with an etcd lease.
 *
 * <p>etcd keeps old values until a client compacts its history. A compaction affects all keys, so this object
 * compacts every five minutes only while the cluster holds nothing but statefiles. {@link #warning()} returns a warning
 * if nothing compacts the history, or etcd is running out of space.
 */
@NullMarked
public final class EtcdVdi implements StatefileVdi, FormatGuard {
    /** Below etcd's limit of 128 operations per transaction. */
    private static final int BLOCKS_AT_ONCE = 120;

    private static final int BLOCK = ALIGNMENT_BYTES;
    /** Half of etcd's default space quota. */
    private static final long SIZE_BYTES = 1L << 30;

    private static final int LEASE_SECONDS = 30;
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(LEASE_SECONDS / 3);
    private static final long HISTORY_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final int ATTEMPTS = 5;

    private final EtcdGateway etcd;
    private final String prefix;
    private final LongSupplier clock;

    /** This writer's lease, which also names its key; 0 if it has none. */
    private long lease;

    private long leaseSeenNanos;
    /** The last known version of this writer's key. */
    private long version;
    /** Counts writes. It is stored in the writer's key, where it shows whether an unanswered write was applied. */
    private long number;

    private long revision;
    private long revisionToCompact;
    private long compactedNanos;

    private final EtcdHealth health;
    private final Executor background;
    private long checkedNanos;
    private volatile boolean checking;
    private volatile String warning = "";

    private EtcdVdi(EtcdAccess access, LongSupplier clock, Executor background) {
        this.etcd = new EtcdGateway(access);
        this.prefix = access.prefix;
        this.clock = clock;
        this.compactedNanos = clock.getAsLong();
        this.health = newHealth(EtcdHealth.LongHistory.USUAL);
        this.background = background;
        this.checkedNanos = clock.getAsLong() - CHECK_NANOS;
    }

    /**
     * Connects to etcd and checks that the statefile's etcd keys can be read. As with a blank disk, a missing statefile
     * is not an error here; a host detects the problem on its first read.
     *
     * @throws LivesetException if no member answers or etcd denies access
     */
    public static EtcdVdi open(EtcdAccess access) {
        return open(access, System::nanoTime);
    }

    static EtcdVdi open(EtcdAccess access, LongSupplier clock) {
        return open(access, clock, work -> {
            Thread thread = new Thread(work, "liveset-etcd-check");
            thread.setDaemon(true);
            thread.start();
        });
    }

    static EtcdVdi open(EtcdAccess access, LongSupplier clock, Executor background) {
        EtcdVdi vdi = new EtcdVdi(access, clock, background);
        try {
            vdi.read(0, ByteBuffer.allocate(BLOCK));
            return vdi;
        } catch (IOException e) {
            throw new LivesetException(
                    Code.CANNOT_ACCESS_STATEFILE,
                    "The statefile in etcd cannot be reached: " + e.getMessage()
                            + "; check the endpoints, the certificates and the user." + access.schemeAdvice(),
                    e);
        }
    }

    @Override
    public long sizeBytes() {
        return SIZE_BYTES;
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        int blocks = blocks(offset, into);
        int start = into.position();
        long at = 0;
        for (int done = 0; done < blocks; done += BLOCKS_AT_ONCE) {
            int count = Math.min(BLOCKS_AT_ONCE, blocks - done);
            long first = offset / BLOCK + done;
            EtcdAnswer answer = etcd.call(
                    "kv/range",
                    "{\"key\":\"" + blockKey(first) + "\",\"range_end\":\"" + blockKey(first + count)
                            + "\",\"revision\":\"" + at + "\"}");
            long newest = recordRevision(answer);
            at = at == 0 ? newest : at; // Later requests read the same revision.
            for (int i = 0; i < count * BLOCK; i += Long.BYTES) {
                into.putLong(start + done * BLOCK + i, 0);
            }
            for (EtcdAnswer found : answer.parts("kvs")) {
                String key = new String(EtcdGateway.decoded(found.text("key")), StandardCharsets.UTF_8);
                int index = (int) (Long.parseLong(key.substring(key.lastIndexOf('/') + 1), 16) - first);
                byte[] value = EtcdGateway.decoded(found.text("value"));
                into.put(start + (done + index) * BLOCK, value, 0, Math.min(value.length, BLOCK));
            }
        }
        into.position(into.limit());
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
        int blocks = blocks(offset, from);
        for (int done = 0; done < blocks; done += BLOCKS_AT_ONCE) {
            StringBuilder puts = new StringBuilder();
            for (int i = done; i < Math.min(blocks, done + BLOCKS_AT_ONCE); i++) {
                puts.append(",{\"request_put\":{\"key\":\"")
                        .append(blockKey(offset / BLOCK + i))
                        .append("\",\"value\":\"")
                        .append(value(from))
                        .append("\"}}");
            }
            commit(puts.toString());
        }
        renewLeaseOrCompact();
    }

    /**
     * Encodes the next block without its trailing zeros. Most of a section is zeros, and etcd keeps old values for a
     * while.
     */
    private static String value(ByteBuffer from) {
        byte[] block = new byte[BLOCK];
        from.get(block);
        int length = BLOCK;
        while (length > 0 && block[length - 1] == 0) {
            length--;
        }
        return Base64.getEncoder().encodeToString(length == BLOCK ? block : java.util.Arrays.copyOf(block, length));
    }

    /**
     * Writes atomically. Only an attempt that carries the current version of the writer's key succeeds, and only once.
     */
    private void commit(String puts) throws IOException {
        number++;
        String value = EtcdGateway.base64(Long.toString(number));
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (lease == 0) {
                grantLease();
            }
            String key = "\"key\":\"" + writerKey(Long.toString(lease)) + "\"";
            EtcdAnswer answer;
            try {
                answer = etcd.call(
                        "kv/txn",
                        "{\"compare\":[{" + key + ",\"target\":\"VERSION\",\"version\":\"" + version
                                + "\"}],\"success\":[{\"request_put\":{" + key + ",\"value\":\"" + value
                                + "\",\"lease\":\"" + lease + "\"}}" + puts + "],\"failure\":[{\"request_range\":{"
                                + key + "}}]}");
            } catch (EtcdRefusal e) {
                if (e.code() != EtcdRefusal.NOT_FOUND) {
                    throw e;
                }
                lease = 0; // The lease has expired, for example after a network outage.
                continue;
            }
            recordRevision(answer);
            if (answer.isTrue("succeeded")) {
                version++;
                return;
            }
            EtcdAnswer found = answer.parts("responses").stream()
                    .flatMap(response -> response.part("response_range").parts("kvs").stream())
                    .findFirst()
                    .orElse(null);
            if (found == null) {
                lease = 0;
                continue;
            }
            version = found.number("version");
            if (found.text("value").equals(value)) {
                return; // An earlier attempt succeeded, but its response was lost.
            }
        }
        throw new IOException("etcd has not accepted the write, because earlier writes are still arriving");
    }

    private void grantLease() throws IOException {
        leaseSeenNanos = clock.getAsLong();
        lease = etcd.call("lease/grant", "{\"TTL\":\"" + LEASE_SECONDS + "\"}").number("ID");
        version = 0;
    }

    /** Renews the lease and compacts old history. The write has already succeeded, so nothing here may make it fail. */
    private void renewLeaseOrCompact() {
        long now = clock.getAsLong();
        try {
            if (now - leaseSeenNanos > KEEP_ALIVE_NANOS) {
                leaseSeenNanos = now;
                EtcdAnswer answer = etcd.callMember("lease/keepalive", "{\"ID\":\"" + lease + "\"}");
                lease = answer.part("result").number("TTL") > 0 ? lease : 0;
            } else if (now - compactedNanos > HISTORY_NANOS) {
                long forget = revisionToCompact;
                compactedNanos = now;
                revisionToCompact = 0;
                if (!ForeignKeys.areAbsent(etcd)) {
                    return; // The health check warns unless something else compacts.
                }
                revisionToCompact = revision;
                if (forget > 0) {
                    EtcdAnswer unused = etcd.callMember("kv/compaction", "{\"revision\":\"" + forget + "\"}");
                }
            }
        } catch (EtcdRefusal e) {
            if (e.code() != EtcdRefusal.OUT_OF_RANGE) { // That code means that another host has already compacted.
                health.recheckCompaction();
            }
        } catch (IOException e) {
            // The next write detects an expired lease, and the space check detects a growing history.
        }
    }

    /**
     * Asks etcd whether this user may compact the history, and how much of the space quota is in use. Returns warnings
     * for the operator, usually none. Changes nothing in etcd.
     *
     * @throws IOException if etcd does not answer
     */
    public List<String> check() throws IOException {
        return newHealth(EtcdHealth.LongHistory.USUAL).check(false);
    }

    EtcdHealth newHealth(EtcdHealth.LongHistory longHistory) {
        return new EtcdHealth(etcd.copy(), blockKey(0), writersRequest(), longHistory);
    }

    /** Returns the request that counts the hosts which write to this statefile. */
    private String writersRequest() {
        return "{\"key\":\"" + writerKey("") + "\",\"range_end\":\"" + writerKey("~") + "\",\"count_only\":true}";
    }

    /**
     * Returns the warnings from the latest {@linkplain #check() check}, or an empty string. If that check is at least
     * 15 s old, this method starts a new check. The check runs on another thread, so it never delays a heartbeat.
     */
    @Override
    public String warning() {
        long now = clock.getAsLong();
        if (!checking && now - checkedNanos >= CHECK_NANOS) {
            checking = true;
            checkedNanos = now;
            background.execute(this::updateWarning);
        }
        return warning;
    }

    private void updateWarning() {
        try {
            warning = String.join(" ", health.check(true));
        } catch (IOException e) {
            // Keep the last result. Reads and writes report why etcd does not answer.
        } finally {
            checking = false;
        }
    }

    /**
     * Rejects formatting while any host is writing to this statefile. A host that was killed counts as a writer until
     * its etcd lease expires, after at most 30 seconds.
     */
    @Override
    public void requireFormattable(long bytes) throws IOException {
        long writers = etcd.call("kv/range", writersRequest()).number("count");
        if (writers > (version > 0 ? 1 : 0)) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "Hosts are writing to the statefile in etcd (" + writers
                            + "); stop all hosts of the pool first, and" + " wait " + LEASE_SECONDS
                            + " s if one was killed.");
        }
    }

    /** Returns the majority policy, because etcd stalls for all hosts when its leader dies. */
    @Override
    public PoolConfig.Policy policy() {
        return PoolConfig.Policy.MAJORITY;
    }

    private long recordRevision(EtcdAnswer answer) throws IOException {
        revision = Math.max(revision, answer.part("header").number("revision"));
        return answer.part("header").number("revision");
    }

    private static int blocks(long offset, ByteBuffer buffer) throws IOException {
        if (offset % BLOCK != 0 || buffer.remaining() % BLOCK != 0) {
            throw new IllegalArgumentException(
                    "a statefile in etcd is read and written in blocks of " + BLOCK + " bytes");
        }
        if (offset < 0 || offset + buffer.remaining() > SIZE_BYTES) {
            throw new IOException("the statefile in etcd ends at byte " + SIZE_BYTES);
        }
        return buffer.remaining() / BLOCK;
    }

    private String blockKey(long block) {
        return EtcdGateway.base64(
                prefix + "/block/" + Long.toHexString(0x1_0000_0000L + block).substring(1));
    }

    private String writerKey(String name) {
        return EtcdGateway.base64(prefix + "/writer/" + name);
    }

    /**
     * Revokes the etcd lease that marks this object as a writer, so that the statefile can be formatted immediately.
     */
    @Override
    public void close() {
        if (lease != 0) {
            try {
                EtcdAnswer unused = etcd.callMember("lease/revoke", "{\"ID\":\"" + lease + "\"}");
            } catch (IOException e) {
                // The lease expires by itself.
            }
            lease = 0;
        }
    }
}
