/** What the adapters and the daemon need to know of a Linux machine: its devices, drivers and addresses. */
package dev.liveset.io.machine;
