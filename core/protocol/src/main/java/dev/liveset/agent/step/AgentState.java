package dev.liveset.agent.step;

/** The stage of an agent's lifecycle. It only moves forward, except that a leave can be canceled. */
enum AgentState {
    /** The agent is reading the statefile for the first time. */
    READING,
    /** The agent is taking over the state of the host's previous incarnation (E8). */
    TAKING_OVER,
    /** The agent is waiting for the watchdog to be armed. */
    ARMING,
    /** The host is visible to its peers. It is either starting or online. */
    RUNNING,
    /** The host is leaving, or its start has failed. */
    DEPARTING,
    /** Further steps have no effects. */
    ENDED
}
