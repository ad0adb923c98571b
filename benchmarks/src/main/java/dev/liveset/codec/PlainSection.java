package dev.liveset.codec;

import static dev.liveset.codec.section.HostSectionLayout.CHECKSUM;
import static dev.liveset.codec.section.HostSectionLayout.CURRENT_LIVESET;
import static dev.liveset.codec.section.HostSectionLayout.END_MARKER;
import static dev.liveset.codec.section.HostSectionLayout.END_MARKER_VALUE;
import static dev.liveset.codec.section.HostSectionLayout.EXCLUDED;
import static dev.liveset.codec.section.HostSectionLayout.EXCLUDED_HOSTS;
import static dev.liveset.codec.section.HostSectionLayout.HBDOMAIN;
import static dev.liveset.codec.section.HostSectionLayout.HOSTS_DIGEST;
import static dev.liveset.codec.section.HostSectionLayout.HOST_ID;
import static dev.liveset.codec.section.HostSectionLayout.HOST_INDEX;
import static dev.liveset.codec.section.HostSectionLayout.LIVES_AT_MOST;
import static dev.liveset.codec.section.HostSectionLayout.LOCK_GRANT;
import static dev.liveset.codec.section.HostSectionLayout.LOCK_REQUEST;
import static dev.liveset.codec.section.HostSectionLayout.MACHINE;
import static dev.liveset.codec.section.HostSectionLayout.MAX_WEIGHT;
import static dev.liveset.codec.section.HostSectionLayout.NETWORK_SIGNS;
import static dev.liveset.codec.section.HostSectionLayout.PHASE;
import static dev.liveset.codec.section.HostSectionLayout.PROPOSED_LIVESET;
import static dev.liveset.codec.section.HostSectionLayout.SEQUENCE;
import static dev.liveset.codec.section.HostSectionLayout.SFDOMAIN;
import static dev.liveset.codec.section.HostSectionLayout.SIGNATURE;
import static dev.liveset.codec.section.HostSectionLayout.SIGNATURE_INVERTED;
import static dev.liveset.codec.section.HostSectionLayout.SIGNATURE_INVERTED_VALUE;
import static dev.liveset.codec.section.HostSectionLayout.SIGNATURE_VALUE;
import static dev.liveset.codec.section.HostSectionLayout.SINCE_AGENT_RESTART;
import static dev.liveset.codec.section.HostSectionLayout.SINCE_HEARTBEAT;
import static dev.liveset.codec.section.HostSectionLayout.SINCE_STATEFILE;
import static dev.liveset.codec.section.HostSectionLayout.STARTING;
import static dev.liveset.codec.section.HostSectionLayout.TIMINGS_DIGEST;
import static dev.liveset.codec.section.HostSectionLayout.TRAILER;
import static dev.liveset.codec.section.HostSectionLayout.WEIGHT;

import dev.liveset.HostSet;
import dev.liveset.Phase;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.HmacSha256;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.HostSection;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** The encoding and decoding that the compared buffer APIs share. A measured JVM loads only one subclass. */
abstract class PlainSection implements SectionContender {
    private static final int WORDS = 4;

    final ByteBuffer owner =
            CheckedMemory.alignedBuffer((HOSTS + 1) * CheckedMemory.PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final boolean streams = sumsInStreams();
    private final long configured = HostSet.firstHosts(HOSTS);
    private final long[][] ids = new long[HOSTS][WORDS];
    private final long[] generation = new long[2];
    private final HostSection.Ages[] ages = new HostSection.Ages[HOSTS];
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer sealed = owner.duplicate();

    PlainSection() {
        ByteBuffer binary = ByteBuffer.wrap(
                        HexFormat.of().parseHex(POOL.generation().value()))
                .order(ByteOrder.LITTLE_ENDIAN);
        generation[0] = binary.getLong();
        generation[1] = binary.getLong();
        for (int host = 0; host < HOSTS; host++) {
            ages[host] = owner.slice(HostSectionLayout.offset(host) + SINCE_HEARTBEAT, 2 * Integer.BYTES * HOSTS)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .asIntBuffer()::get;
            ByteBuffer id = ByteBuffer.wrap(POOL.host(host).id().bytes()).order(ByteOrder.LITTLE_ENDIAN);
            for (int word = 0; word < WORDS; word++) {
                ids[host][word] = id.getLong(word * Long.BYTES);
            }
        }
    }

    abstract int getInt(int offset);

    abstract long getLong(int offset);

    abstract void putInt(int offset, int value);

    abstract void putLong(int offset, long value);

    /** Whether HotSpot vectorizes a sum over three streams of ints. Where it does not, pairs of words are faster. */
    boolean sumsInStreams() {
        return Runtime.version().feature() >= 21;
    }

    private int sum(int from, int to) {
        return streams ? sumInStreams(from, to) : sumInPairs(from, to);
    }

    /** Sums two words at a time. Carries out of the low words do no harm, because the cast to int drops them. */
    private int sumInPairs(int from, int to) {
        long low = 0;
        long high = 0;
        for (int at = from; at < to; at += Long.BYTES) {
            long pair = getLong(at);
            low += pair;
            high += pair >>> Integer.SIZE;
        }
        return (int) low + (int) high;
    }

    /** Sums the way the library does. */
    private int sumInStreams(int from, int to) {
        int stride = (to - from) / Integer.BYTES / 3;
        int second = from + stride * Integer.BYTES;
        int third = second + stride * Integer.BYTES;
        int sum = 0;
        for (int i = 0; i < stride; i++) {
            int at = i * Integer.BYTES;
            sum += getInt(from + at) + getInt(second + at) + getInt(third + at);
        }
        for (int at = third + stride * Integer.BYTES; at < to; at += Integer.BYTES) {
            sum += getInt(at);
        }
        return sum;
    }

    void putInts(int offset, int[] from) {
        for (int i = 0; i < from.length; i++) {
            putInt(offset + i * Integer.BYTES, from[i]);
        }
    }

    @Override
    public final void encode(int host, HostSection from) {
        int at = HostSectionLayout.offset(host);
        putInt(at + SIGNATURE, SIGNATURE_VALUE);
        putInt(at + SIGNATURE_INVERTED, SIGNATURE_INVERTED_VALUE);
        putInt(at + END_MARKER, END_MARKER_VALUE);
        putInt(at + SEQUENCE, from.sequence);
        putInt(at + HOST_INDEX, host);
        for (int word = 0; word < WORDS; word++) {
            putLong(at + HOST_ID + word * Long.BYTES, ids[host][word]);
        }
        putInt(at + EXCLUDED, from.excluded ? 1 : 0);
        putInt(at + STARTING, from.starting ? 1 : 0);
        putInts(at + SINCE_HEARTBEAT, from.sinceHeartbeatMillis);
        putInts(at + SINCE_STATEFILE, from.sinceStatefileMillis);
        putInt(at + SINCE_AGENT_RESTART, from.sinceAgentRestartMillis);
        putLong(at + CURRENT_LIVESET, from.currentLiveset);
        putLong(at + PROPOSED_LIVESET, from.proposedLiveset);
        putLong(at + HBDOMAIN, from.hbdomain);
        putLong(at + SFDOMAIN, from.sfdomain);
        putInt(at + LOCK_REQUEST, from.lockRequest ? 1 : 0);
        putLong(at + LOCK_GRANT, from.lockGrant);
        putInt(at + PHASE, from.phase);
        putInt(at + WEIGHT, from.weight);
        putInt(at + CHECKSUM, sum(at + SEQUENCE, at + END_MARKER));
        putInt(at + NETWORK_SIGNS, from.networkSigns);
        putInt(at + MACHINE, from.machine);
        putInt(at + HOSTS_DIGEST, from.hostsDigest);
        putInt(at + TIMINGS_DIGEST, from.timingsDigest);
        putInt(at + LIVES_AT_MOST, from.livesAtMostMillis);
        putLong(at + EXCLUDED_HOSTS, from.excludedHosts);
        int trailer = at + TRAILER;
        putInt(trailer + TrailerLayout.MAGIC, TrailerLayout.HOST_MAGIC);
        putInt(trailer + TrailerLayout.VERSION, TrailerLayout.VERSION_VALUE);
        putLong(trailer + TrailerLayout.INCARNATION, from.incarnation);
        putLong(trailer + TrailerLayout.SEQUENCE, from.longSequence);
        putLong(trailer + TrailerLayout.REGION_SEQUENCE, from.regionSequence);
        putInt(trailer + TrailerLayout.POLICY, from.policy);
        putInt(trailer + TrailerLayout.WATCHDOG_TIMEOUT, from.watchdogTimeoutMillis);
        putLong(trailer + TrailerLayout.GENERATION, generation[0]);
        putLong(trailer + TrailerLayout.GENERATION + Long.BYTES, generation[1]);
        putInt(trailer + TrailerLayout.ZERO, 0);
        for (int hmac = 0; hmac < HmacSha256.BYTES; hmac += Long.BYTES) {
            putLong(trailer + TrailerLayout.HMAC + hmac, 0);
        }
        putInt(trailer + TrailerLayout.CRC, crc(at));
    }

    private int crc(int at) {
        crc.reset();
        crc.update(sealed.limit(at + TRAILER + TrailerLayout.CRC).position(at));
        return (int) crc.getValue();
    }

    @Override
    public final boolean decode(int host, HostSection into) {
        int at = HostSectionLayout.offset(host);
        if (!isSealed(at) || !isValid(host, at)) {
            return false;
        }
        into.sequence = getInt(at + SEQUENCE);
        into.excluded = getInt(at + EXCLUDED) != 0;
        into.starting = getInt(at + STARTING) != 0;
        into.leaveAges(ages[host]);
        into.sinceAgentRestartMillis = getInt(at + SINCE_AGENT_RESTART);
        into.currentLiveset = getLong(at + CURRENT_LIVESET) & configured;
        into.proposedLiveset = getLong(at + PROPOSED_LIVESET) & configured;
        into.hbdomain = getLong(at + HBDOMAIN) & configured;
        into.sfdomain = getLong(at + SFDOMAIN) & configured;
        into.lockRequest = getInt(at + LOCK_REQUEST) != 0;
        into.lockGrant = getLong(at + LOCK_GRANT);
        into.phase = getInt(at + PHASE);
        into.weight = getInt(at + WEIGHT);
        into.networkSigns = getInt(at + NETWORK_SIGNS);
        into.machine = getInt(at + MACHINE);
        into.hostsDigest = getInt(at + HOSTS_DIGEST);
        into.timingsDigest = getInt(at + TIMINGS_DIGEST);
        into.livesAtMostMillis = Math.max(0, getInt(at + LIVES_AT_MOST));
        into.excludedHosts = getLong(at + EXCLUDED_HOSTS) & configured;
        int trailer = at + TRAILER;
        into.trailer = true;
        into.incarnation = getLong(trailer + TrailerLayout.INCARNATION);
        into.longSequence = getLong(trailer + TrailerLayout.SEQUENCE);
        into.regionSequence = getLong(trailer + TrailerLayout.REGION_SEQUENCE);
        into.policy = getInt(trailer + TrailerLayout.POLICY);
        into.watchdogTimeoutMillis = getInt(trailer + TrailerLayout.WATCHDOG_TIMEOUT);
        return true;
    }

    private boolean isSealed(int at) {
        int trailer = at + TRAILER;
        return getInt(trailer + TrailerLayout.MAGIC) == TrailerLayout.HOST_MAGIC
                && getInt(trailer + TrailerLayout.CRC) == crc(at)
                && getInt(trailer + TrailerLayout.VERSION) == TrailerLayout.VERSION_VALUE
                && getLong(trailer + TrailerLayout.GENERATION) == generation[0]
                && getLong(trailer + TrailerLayout.GENERATION + Long.BYTES) == generation[1]
                && getLong(trailer + TrailerLayout.INCARNATION) >= 0
                && getLong(trailer + TrailerLayout.SEQUENCE) >= 0
                && getLong(trailer + TrailerLayout.REGION_SEQUENCE) >= 0
                && getInt(trailer + TrailerLayout.WATCHDOG_TIMEOUT) >= 0
                && getInt(trailer + TrailerLayout.ZERO) == 0;
    }

    private boolean isValid(int host, int at) {
        boolean valid = getInt(at + SIGNATURE) == SIGNATURE_VALUE
                && getInt(at + SIGNATURE_INVERTED) == SIGNATURE_INVERTED_VALUE
                && getInt(at + END_MARKER) == END_MARKER_VALUE
                && getInt(at + HOST_INDEX) == host
                && (getInt(at + EXCLUDED) & ~1) == 0
                && (getInt(at + STARTING) & ~1) == 0
                && (getInt(at + LOCK_REQUEST) & ~1) == 0
                && Phase.isValid(getInt(at + PHASE))
                && getInt(at + WEIGHT) >= 0
                && getInt(at + WEIGHT) <= MAX_WEIGHT;
        for (int word = 0; valid && word < WORDS; word++) {
            valid = getLong(at + HOST_ID + word * Long.BYTES) == ids[host][word];
        }
        return valid;
    }

    @Override
    public final ByteBuffer bytes(int host) {
        return owner.slice(HostSectionLayout.offset(host), TRAILER + TrailerLayout.BYTES);
    }
}
