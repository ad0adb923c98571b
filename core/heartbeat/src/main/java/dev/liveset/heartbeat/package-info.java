/**
 * Heartbeats over the network. Implement {@link dev.liveset.heartbeat.HeartbeatChannel} to use a transport other than
 * the built-in UDP channel.
 */
package dev.liveset.heartbeat;
