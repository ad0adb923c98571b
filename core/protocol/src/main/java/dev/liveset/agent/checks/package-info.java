/** Independent checks of the pool's set-up, the management agent and the agent's own actions. */
package dev.liveset.agent.checks;
