/**
 * Runs one host's agent in a real process, with threads, clocks, sockets, files and logging.
 *
 * <p>To embed Liveset, start with {@code Member} in {@code liveset-member}. It runs one
 * {@link dev.liveset.runtime.LivesetHost} after another, for the life of the process.
 * {@link dev.liveset.runtime.FileStatefileVdi} and {@link dev.liveset.runtime.UdpHeartbeatChannel} connect a host to
 * storage and the network; {@code liveset-linux} adds block devices, watchdogs and libvirt.
 *
 * <p>The overview page lists the other types that an application needs, and
 * <a href="{@docRoot}/manual/MEMBER.html">MEMBER</a> has a complete example.
 */
package dev.liveset.runtime;
