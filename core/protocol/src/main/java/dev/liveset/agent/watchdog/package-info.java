/** When the watchdog runs ({@link Arming}), and how far it may be fed ({@link Lease}). */
package dev.liveset.agent.watchdog;
