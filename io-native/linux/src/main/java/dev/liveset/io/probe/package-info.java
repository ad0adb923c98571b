/**
 * Examines a Linux machine before it joins a pool: its addresses, its watchdog, and Xen. These utilities know nothing
 * about a running pool.
 */
package dev.liveset.io.probe;
