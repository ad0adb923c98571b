/**
 * The agent: the state machine that runs the protocol on each host, with the events that it takes and the effects that
 * it returns. Start with {@code HostAgent}.
 */
package dev.liveset.agent.step;
