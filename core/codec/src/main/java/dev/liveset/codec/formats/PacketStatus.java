package dev.liveset.codec.formats;

/**
 * The result of validating a received heartbeat. For a rejected heartbeat, the status names the first check that
 * failed. See <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 */
public enum PacketStatus {
    /** The packet passed all checks and was decoded. */
    ACCEPTED,
    /**
     * The packet is too short or too long to be a heartbeat. A heartbeat has one of two lengths: the length that
     * XenServer's HA daemon uses, or that length plus the extra fields that Liveset appends.
     */
    WRONG_SIZE,
    /** The packet does not start with a heartbeat's magic number, or its size field is wrong. */
    WRONG_SIGNATURE,
    /**
     * The packet carries a different generation (the ID that the statefile gets when it is formatted) from the
     * receiving host's.
     */
    WRONG_GENERATION,
    /**
     * The sender's index in the packet (its position in the pool's host list) does not belong to any configured host.
     */
    WRONG_INDEX,
    /** The sender's ID in the packet is not the ID of the host at the sender's position in the pool's host list. */
    WRONG_ID,
    /** The packet claims to come from the receiving host itself. */
    OWN_PACKET,
    /** The packet's source address does not belong to the host that it claims to come from. */
    WRONG_SOURCE,
    /** A flag or another field in the packet is out of range. */
    OUT_OF_RANGE,
    /**
     * The fields that Liveset appends to XenServer's heartbeat format have a format version that this library does not
     * know.
     */
    WRONG_VERSION,
    /** The packet's checksum is wrong, so it was damaged in transit. */
    CORRUPT,
    /**
     * The packet is not authenticated. Either its HMAC does not match any accepted key, or it lacks Liveset's extra
     * fields although every host of the pool must run Liveset.
     */
    UNTRUSTED
}
