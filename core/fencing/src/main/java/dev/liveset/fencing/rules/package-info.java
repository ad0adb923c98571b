/** The built-in fencing policies, and the deadline of the watchdog. */
package dev.liveset.fencing.rules;
