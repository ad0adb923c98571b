/**
 * What the other parts of a member share: its settings, its threads and timers, and its access to files and to the
 * statefile's regions.
 */
package dev.liveset.member.support;
