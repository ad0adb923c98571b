package dev.liveset.codec;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** Captures of a real xhad pool. The README beside the resources says how they were made. */
public final class Captures {
    private static final int PCAP_FILE_HEADER = 24;
    private static final int PCAP_RECORD_HEADER = 16;
    private static final int ETHERNET_IP_UDP = 14 + 20 + 8;

    private Captures() {}

    public static byte[] statefile(String name) {
        return read(name + ".bin");
    }

    /** The UDP payloads of the captured heartbeats. */
    public static List<ByteBuffer> heartbeats() {
        ByteBuffer file = ByteBuffer.wrap(read("heartbeats-3hosts-10s.pcap")).order(ByteOrder.LITTLE_ENDIAN);
        List<ByteBuffer> payloads = new ArrayList<>();
        int at = PCAP_FILE_HEADER;
        while (at < file.limit()) {
            int length = file.getInt(at + 8);
            at += PCAP_RECORD_HEADER;
            payloads.add(file.slice(at + ETHERNET_IP_UDP, length - ETHERNET_IP_UDP));
            at += length;
        }
        return payloads;
    }

    /** Returns the uncompressed content of a file. */
    public static byte[] read(String name) {
        try (InputStream file =
                new GZIPInputStream(Captures.class.getResourceAsStream("/xhad/captures/" + name + ".gz"))) {
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
