/**
 * {@code liveset host}: the daemon process. It connects the other packages to a {@code Member}, retries failed
 * starts, and takes over from a previous process during an upgrade.
 */
package dev.liveset.daemon.process;
