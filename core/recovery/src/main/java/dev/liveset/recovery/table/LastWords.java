package dev.liveset.recovery.table;

/**
 * The reason why a host fenced itself, as the host wrote it to the statefile. The write is best effort and never delays
 * the reset.
 *
 * @param host the host's index
 * @param incarnation the incarnation that fenced itself
 * @param sequence the region sequence number within the incarnation
 * @param code the name of the verdict code
 * @param evidence a description of the verdict; at most 3,000 bytes of UTF-8
 */
public record LastWords(int host, long incarnation, long sequence, String code, String evidence) {}
