/**
 * The membership protocol, which decides which hosts are in the liveset and which of them is master; see
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. An application takes part through
 * {@link dev.liveset.quorum.QuorumAdvisor}; all other types are internal.
 */
package dev.liveset.quorum;
