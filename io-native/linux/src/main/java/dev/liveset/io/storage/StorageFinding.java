package dev.liveset.io.storage;

import org.jspecify.annotations.NullMarked;

/**
 * A weakness in the way that this host reaches shared storage.
 *
 * @param isProblem whether it can make a failover fail or reset a healthy host; otherwise it is a warning
 * @param what the weakness, as a sentence
 * @param fix what to do; empty if nothing is known
 */
@NullMarked
public record StorageFinding(boolean isProblem, String what, String fix) {}
