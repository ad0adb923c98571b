/** What hosts send each other, and the checks on what arrives. */
package dev.liveset.heartbeat.messages;
