package dev.liveset.recovery.table;

/**
 * An administrator's confirmation that a host is powered off. The confirmation expires as soon as the host starts
 * again.
 *
 * @param host the host's index
 * @param incarnation the number of the host's most recent run, as known at the time of the confirmation
 */
public record ConfirmedDead(int host, long incarnation) {}
