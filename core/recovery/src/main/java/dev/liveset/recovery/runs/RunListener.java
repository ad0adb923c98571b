package dev.liveset.recovery.runs;

/** A listener of the host that also takes its {@link RunNews}. A slow listener can neither delay nor displace those. */
public interface RunListener {
    /** Called on the agent's thread, so it must not block. */
    void onRun(RunNews news);
}
