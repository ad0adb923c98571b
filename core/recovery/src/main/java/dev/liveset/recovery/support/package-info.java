/**
 * The timer and the background calls that both sides of recovery use.
 */
package dev.liveset.recovery.support;
