/**
 * The history behind {@code liveset why}. {@link VerdictRecorder} turns events into verdicts, and {@link VerdictStore}
 * persists them. {@link Quarantine} uses the history to keep out a host that fences itself repeatedly.
 */
package dev.liveset.runtime.verdicts;
