package dev.liveset.codec;

/**
 * The layout of a pool command or its answer, sent as a datagram on the heartbeat network (FORMATS.md, "Commands").
 * Values are little-endian.
 *
 * <pre>
 *   0       4                8                   24     28          32                   40
 *  +-------+----------------+-------------------+------+-----------+--------------------+-----------------+
 *  | magic | layout version | generation, binary| from | addressee | giver's incarnation| number of order |
 *  +-------+----------------+-------------------+------+-----------+--------------------+-----------------+
 *   48                   56             64    68       72                                  104       800
 *  +--------------------+--------------+------+--------+-----------------------------------+---------+
 *  | ticket: incarnation| ticket: time | kind | CRC32C | HMAC-SHA-256, zeros without a key | content |
 *  +--------------------+--------------+------+--------+-----------------------------------+---------+
 * </pre>
 *
 * <p>The CRC and HMAC cover the header up to the CRC, and the content. The content of an answer is a text: a 4-byte
 * length, then UTF-8. The content of a command is:
 *
 * <pre>
 *   0        8             16
 *  +--------+-------------+--------------------------------------------------+
 *  | number | incarnation | a VM as in {@link PoolTableCodec}, or only its id |
 *  +--------+-------------+--------------------------------------------------+
 * </pre>
 */
final class CommandLayout {
    static final int COMMAND_MAGIC = magic('o');
    static final int ANSWER_MAGIC = magic('a');
    static final int VERSION_VALUE = 1;

    static final int MAGIC = 0;
    static final int VERSION = 4;
    static final int GENERATION = 8;
    static final int FROM = 24;
    static final int TO = 28;
    static final int INCARNATION = 32;
    static final int NUMBER = 40;
    static final int TICKET_INCARNATION = 48;
    static final int TICKET_NANOS = 56;
    static final int KIND = 64;
    static final int CRC = 68;
    static final int CONTENT = CRC + Integer.BYTES + HmacSha256.BYTES;

    /** The length of every command and answer. It fits in one network packet, and no heartbeat has this length. */
    static final int BYTES = 800;

    static final int COMMAND_NUMBER = CONTENT;
    static final int COMMAND_INCARNATION = CONTENT + 8;
    static final int COMMAND_VM = CONTENT + 16;

    /** In an answer without text: the sequence of a table that was already as the command wanted it, or 0. */
    static final int ANSWER_UNCHANGED = CONTENT + 8;

    /** The maximum length of an answer's text, in bytes. */
    static final int TEXT_BYTES = BYTES - CONTENT - Integer.BYTES;

    private CommandLayout() {}

    private static int magic(char kind) {
        return 'l' | 'v' << 8 | 's' << 16 | kind << 24;
    }
}
