package dev.liveset.codec;

import dev.liveset.PoolConfig;
import dev.liveset.codec.bytes.BufferMemory;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.bytes.ChronicleMemory;
import dev.liveset.statefile.HostSection;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One way to encode, validate and decode host sections: CRC32C, every check that the codec makes, and every field. The
 * ages are not copied out of the buffer.
 */
interface SectionContender {
    /** The number of hosts in the measured pool, which is the maximum. */
    int HOSTS = 64;

    PoolConfig POOL = BenchmarkPool.strict(HOSTS);

    /** The library's codec on its two memory implementations, followed by the other contenders. */
    List<String> NAMES = List.of("codec", "twin", "chronicle", "byteBuffer", "varHandle", "agrona", "sbe");

    void encode(int host, HostSection from);

    boolean decode(int host, HostSection into);

    /** The bytes of one section with its trailer. */
    ByteBuffer bytes(int host);

    static SectionContender of(String name) {
        return switch (name) {
            case "codec" ->
                new CodecSection(
                        new ChronicleMemory(CheckedMemory.alignedBuffer((HOSTS + 1) * CheckedMemory.PAGE_BYTES)));
            case "twin" ->
                new CodecSection(new BufferMemory(CheckedMemory.alignedBuffer((HOSTS + 1) * CheckedMemory.PAGE_BYTES)));
            case "chronicle" -> new ChronicleSection();
            case "byteBuffer" -> new ByteBufferSection();
            case "varHandle" -> new VarHandleSection();
            case "agrona" -> new AgronaSection();
            case "sbe" -> new SbeSection();
            default -> throw new IllegalArgumentException(name);
        };
    }
}
