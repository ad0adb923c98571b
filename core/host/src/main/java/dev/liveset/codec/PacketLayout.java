package dev.liveset.codec;

import dev.liveset.HostSet;

/**
 * The layout of a heartbeat packet (PROTOCOL.md §2). It is xhad's packet, followed by the echoes and Liveset's trailer,
 * which xhad ignores. Values are little-endian.
 *
 * <pre>
 *   0        4          8          12         16               48           80           84
 *  +--------+----------+----------+----------+----------------+------------+------------+
 *  | "xhah" | checksum | sequence | size 744 | generation, 32 | host id, 32| host index |
 *  +--------+----------+----------+----------+----------------+------------+------------+
 *   84               92                100        108        116                     372
 *  +----------------+-----------------+----------+----------+-----------------------+
 *  | current liveset| proposed liveset| hbdomain | sfdomain | since heartbeat s32[64]|
 *  +----------------+-----------------+----------+----------+-----------------------+
 *   372                     628            632     636             737         738            739
 *  +------------------------+--------------+-------+---------------+-----------+--------------+
 *  | since statefile s32[64]| since restart| phase | err text, 101 | sf access | sf corrupted |
 *  +------------------------+--------------+-------+---------------+-----------+--------------+
 *   739           740            741   742       743         744                 1000                          1096
 *  +-------------+--------------+-----+---------+-----------+-------------------+------------------------------+
 *  | accelerate  | fence request| sr2 | joining | wants more| heard echo s32[64]| trailer {@link TrailerLayout} |
 *  +-------------+--------------+-----+---------+-----------+-------------------+------------------------------+
 * </pre>
 *
 * <p>Like xhad, a host leaves the checksum 0. In a pool without xhad, the field holds a hash of the sender's
 * configuration.
 */
final class PacketLayout {
    static final int SIGNATURE_VALUE = 0x68616878;

    static final int SIGNATURE = 0;
    static final int CHECKSUM = 4;
    static final int SEQUENCE = 8;
    static final int SIZE = 12;
    static final int GENERATION = 16;
    static final int HOST_ID = 48;
    static final int HOST_INDEX = 80;
    static final int CURRENT_LIVESET = 84;
    static final int PROPOSED_LIVESET = 92;
    static final int HBDOMAIN = 100;
    static final int SFDOMAIN = 108;
    static final int SINCE_HEARTBEAT = 116;
    static final int SINCE_STATEFILE = SINCE_HEARTBEAT + Integer.BYTES * HostSet.MAX_HOSTS;
    static final int SINCE_AGENT_RESTART = SINCE_STATEFILE + Integer.BYTES * HostSet.MAX_HOSTS;
    static final int PHASE = 632;
    static final int ERR_STRING = 636;
    static final int ERR_STRING_BYTES = 101;
    static final int SF_ACCESS = ERR_STRING + ERR_STRING_BYTES;
    static final int SF_CORRUPTED = 738;
    static final int SF_ACCELERATE = 739;
    static final int FENCE_REQUEST = 740;
    static final int SR2 = 741;
    static final int JOINING = 742;
    /** A Liveset field. xhad does not use this byte, so it is valid only in a packet with a trailer. */
    static final int WANTS_MORE = 743;
    /** The value at {@link #WANTS_MORE} with which a host says goodbye. */
    static final byte GOODBYE = 2;

    /** The length of the packet that xhad sends and reads. */
    static final int XHAD_BYTES = 744;

    /**
     * A Liveset field: for each host, the newest packet that the sender has accepted
     * ({@link dev.liveset.heartbeat.HeartbeatMessage#echo}). The sender's own entry holds its machine number.
     */
    static final int HEARD_ECHO = XHAD_BYTES;

    static final int TRAILER = HEARD_ECHO + Integer.BYTES * HostSet.MAX_HOSTS;
    static final int PACKET_BYTES = TRAILER + TrailerLayout.BYTES;

    private PacketLayout() {}
}
