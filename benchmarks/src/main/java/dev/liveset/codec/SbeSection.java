package dev.liveset.codec;

import dev.liveset.HostSet;
import dev.liveset.Phase;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.HmacSha256;
import dev.liveset.codec.bytes.TrailerLayout;
import dev.liveset.codec.sbe.SectionDecoder;
import dev.liveset.codec.sbe.SectionEncoder;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.HostSection;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/** The flyweights that SBE generates from {@code host-section.xml}. */
final class SbeSection implements SectionContender {
    private static final int ID_WORDS = 4;
    private static final int BYTES = HostSectionLayout.TRAILER + TrailerLayout.BYTES;

    private final ByteBuffer owner = CheckedMemory.alignedBuffer((HOSTS + 1) * CheckedMemory.PAGE_BYTES);
    private final ByteBuffer sealed = owner.duplicate();
    private final UnsafeBuffer buffer = new UnsafeBuffer(owner);
    private final SectionEncoder encoder = new SectionEncoder();
    private final SectionDecoder decoder = new SectionDecoder();
    private final CRC32C crc = new CRC32C();
    private final long configured = HostSet.firstHosts(HOSTS);
    private final long[][] ids = new long[HOSTS][ID_WORDS];
    private final long[] generation = new long[2];
    private final HostSection.Ages[] ages = new HostSection.Ages[HOSTS];

    SbeSection() {
        words(HexFormat.of().parseHex(POOL.generation().value()), generation);
        for (int host = 0; host < HOSTS; host++) {
            words(POOL.host(host).id().bytes(), ids[host]);
            SectionDecoder own = new SectionDecoder().wrap(buffer, HostSectionLayout.offset(host), BYTES, 0);
            ages[host] = index -> index < HOSTS ? own.sinceHeartbeat(index) : own.sinceStatefile(index - HOSTS);
        }
    }

    private static void words(byte[] bytes, long[] into) {
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(into);
    }

    @Override
    public void encode(int host, HostSection from) {
        int at = HostSectionLayout.offset(host);
        SectionEncoder to = encoder.wrap(buffer, at);
        to.signature(HostSectionLayout.SIGNATURE_VALUE)
                .inverted(HostSectionLayout.SIGNATURE_INVERTED_VALUE)
                .sequence(from.sequence)
                .hostIndex(host)
                .excluded(from.excluded ? 1 : 0)
                .starting(from.starting ? 1 : 0)
                .sinceAgentRestart(from.sinceAgentRestartMillis)
                .currentLiveset(from.currentLiveset)
                .proposedLiveset(from.proposedLiveset)
                .hbdomain(from.hbdomain)
                .sfdomain(from.sfdomain)
                .lockRequest(from.lockRequest ? 1 : 0)
                .lockGrant(from.lockGrant)
                .phase(from.phase)
                .weight(from.weight)
                .endMarker(HostSectionLayout.END_MARKER_VALUE)
                .networkSigns(from.networkSigns)
                .machine(from.machine)
                .hostsDigest(from.hostsDigest)
                .timingsDigest(from.timingsDigest)
                .livesAtMost(from.livesAtMostMillis)
                .excludedHosts(from.excludedHosts)
                .magic(TrailerLayout.HOST_MAGIC)
                .layoutVersion(TrailerLayout.VERSION_VALUE)
                .incarnation(from.incarnation)
                .longSequence(from.longSequence)
                .regionSequence(from.regionSequence)
                .policy(from.policy)
                .watchdogTimeout(from.watchdogTimeoutMillis)
                .generation(0, generation[0])
                .generation(1, generation[1])
                .zero(0);
        for (int word = 0; word < ID_WORDS; word++) {
            to.hostId(word, ids[host][word]);
        }
        for (int i = 0; i < HOSTS; i++) {
            to.sinceHeartbeat(i, from.sinceHeartbeatMillis[i]);
            to.sinceStatefile(i, from.sinceStatefileMillis[i]);
        }
        int sum = 0;
        for (int word = HostSectionLayout.SEQUENCE; word < HostSectionLayout.END_MARKER; word += Integer.BYTES) {
            sum += buffer.getInt(at + word, ByteOrder.LITTLE_ENDIAN);
        }
        to.checksum(sum);
        buffer.setMemory(at + HostSectionLayout.TRAILER + TrailerLayout.HMAC, HmacSha256.BYTES, (byte) 0);
        to.crc(crc(at));
    }

    private int crc(int at) {
        crc.reset();
        crc.update(
                sealed.limit(at + HostSectionLayout.TRAILER + TrailerLayout.CRC).position(at));
        return (int) crc.getValue();
    }

    @Override
    public boolean decode(int host, HostSection into) {
        int at = HostSectionLayout.offset(host);
        SectionDecoder from = decoder.wrap(buffer, at, BYTES, 0);
        if (!isValid(host, from, at)) {
            return false;
        }
        into.sequence = from.sequence();
        into.excluded = from.excluded() != 0;
        into.starting = from.starting() != 0;
        into.leaveAges(ages[host]);
        into.sinceAgentRestartMillis = from.sinceAgentRestart();
        into.currentLiveset = from.currentLiveset() & configured;
        into.proposedLiveset = from.proposedLiveset() & configured;
        into.hbdomain = from.hbdomain() & configured;
        into.sfdomain = from.sfdomain() & configured;
        into.lockRequest = from.lockRequest() != 0;
        into.lockGrant = from.lockGrant();
        into.phase = from.phase();
        into.weight = from.weight();
        into.networkSigns = from.networkSigns();
        into.machine = from.machine();
        into.hostsDigest = from.hostsDigest();
        into.timingsDigest = from.timingsDigest();
        into.livesAtMostMillis = Math.max(0, from.livesAtMost());
        into.excludedHosts = from.excludedHosts() & configured;
        into.trailer = true;
        into.incarnation = from.incarnation();
        into.longSequence = from.longSequence();
        into.regionSequence = from.regionSequence();
        into.policy = from.policy();
        into.watchdogTimeoutMillis = from.watchdogTimeout();
        return true;
    }

    private boolean isValid(int host, SectionDecoder from, int at) {
        boolean valid = from.magic() == TrailerLayout.HOST_MAGIC
                && from.crc() == crc(at)
                && from.layoutVersion() == TrailerLayout.VERSION_VALUE
                && from.generation(0) == generation[0]
                && from.generation(1) == generation[1]
                && from.incarnation() >= 0
                && from.longSequence() >= 0
                && from.regionSequence() >= 0
                && from.watchdogTimeout() >= 0
                && from.zero() == 0
                && from.signature() == HostSectionLayout.SIGNATURE_VALUE
                && from.inverted() == HostSectionLayout.SIGNATURE_INVERTED_VALUE
                && from.endMarker() == HostSectionLayout.END_MARKER_VALUE
                && from.hostIndex() == host
                && ((from.excluded() | from.starting() | from.lockRequest()) & ~1) == 0
                && Phase.isValid(from.phase())
                && from.weight() >= 0
                && from.weight() <= HostSectionLayout.MAX_WEIGHT;
        for (int word = 0; valid && word < ID_WORDS; word++) {
            valid = from.hostId(word) == ids[host][word];
        }
        return valid;
    }

    @Override
    public ByteBuffer bytes(int host) {
        return owner.slice(HostSectionLayout.offset(host), BYTES);
    }
}
