/** Decides what the journal records, and when readers may see it. Start with {@code JournalKeeper}. */
package dev.liveset.member.history;
