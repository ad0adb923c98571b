/**
 * Stores the journal's entries, and copies them between hosts. {@code JournalLog} is one host's copy,
 * {@code JournalStore} keeps it in files, and {@code JournalLink} sends it over the heartbeat channel.
 */
package dev.liveset.member.journal;
