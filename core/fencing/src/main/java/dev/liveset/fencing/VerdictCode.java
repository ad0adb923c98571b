package dev.liveset.fencing;

import org.jspecify.annotations.NullMarked;

/**
 * The kinds of decision that are made about a host. Each has a description for the operator, the rule that applies, and
 * what would have led to a different decision. The constants are never renamed or reused.
 */
@NullMarked
public enum VerdictCode {
    /**
     * The host fenced itself because it lost the statefile while another host still had it, and the pool's policy did
     * not let it survive.
     */
    STATEFILE_LOST(
            "this host lost the statefile while another host still has it",
            "PROTOCOL.md 5, step 3: survival rules 1 and 2",
            "regaining access to the statefile within the statefile timeout"),
    /** The host fenced itself because it was cut off from the network partition that survived. */
    NETWORK_LOST(
            "this host was cut off from the hosts that go on, although it reaches the statefile",
            "PROTOCOL.md 5, step 3: survival rules 1 and 2",
            "a network path to the surviving hosts within the heartbeat timeout, or a higher weight (priority in a network split)"),
    /** The host fenced itself because it lost both the network and the statefile. */
    BOTH_LOST(
            "this host lost the network and the statefile",
            "PROTOCOL.md 5, step 3: survival rules 1 and 2",
            "a working network or statefile"),
    /** The host fenced itself because no host that it heard had the statefile, and another host was missing. */
    RULE2_BROKEN(
            "no host that this one hears has the statefile, and another host is missing",
            "PROTOCOL.md 5, step 3: survival rule 2",
            "one host regaining the statefile, or the missing host responding or having left the pool cleanly"),
    /** The host fenced itself because a surviving host asked it to. */
    FENCE_REQUESTED(
            "a surviving host asked this host to fence itself",
            "PROTOCOL.md 2: fence_request",
            "being on the surviving side when the hosts decided who stays in the pool"),
    /** The host fenced itself because it missed a deadline while the hosts were agreeing on who survives a failure. */
    FAULT_HANDLING_STUCK(
            "fault handling could not come to a verdict in time",
            "PROTOCOL.md 3: limits of the rendezvous",
            "heartbeats and statefile writes of all reachable hosts arriving in time"),
    /**
     * The host fenced itself because it could not send heartbeats or write the statefile in time to feed its watchdog.
     */
    WATCHDOG_STARVED(
            "a duty of this host fell silent for longer than its watchdog timeout",
            "PROTOCOL.md 3: dead-man switch",
            "the stalled task finishing before the watchdog timeout"),
    /** The host fenced itself because its clock showed that it had been paused for longer than its watchdog timeout. */
    TIME_JUMPED(
            "this host stood still for longer than its watchdog timeout",
            "PROTOCOL.md 3: dead-man switch, clock sanity",
            "a pause shorter than the watchdog timeout"),
    /** The host fenced itself because the statefile was replaced while its watchdog was armed. */
    STATEFILE_REPLACED(
            "the statefile shows another generation or version",
            "PROTOCOL.md 1: another generation is fatal",
            "the pool's own statefile left in its place"),
    /**
     * The host fenced itself because its health check failed and restarting its management agent (the service that
     * manages its VMs) did not help, or because a VM's storage hung on this host alone.
     */
    HEALTH_CHECK_FAILED(
            "the management agent or the VM storage of this host failed, and did not recover",
            "PROTOCOL.md 6: health check",
            "a management agent and storage that answer in time"),
    /** The host fenced itself because an operator forced it to stop while it was still running VMs. */
    OPERATOR(
            "the operator ended this host although protected VMs ran on it",
            "PROTOCOL.md 6: leaving",
            "the VMs stopped or moved first"),
    /** The host fenced itself because of a bug in its agent. */
    AGENT_FAILED(
            "the agent of this host failed by an error of its own",
            "ARCHITECTURE.md: after an internal error the watchdog is not fed",
            "nothing on this host; report it"),
    /** The host was removed from the liveset because it had been silent for its whole watchdog timeout. */
    HOST_REMOVED(
            "the host showed no sign of life for its whole watchdog timeout",
            "PROTOCOL.md 3: silence rule",
            "one heartbeat or statefile write from the host within its watchdog timeout"),
    /** The host was removed from the liveset because it had announced its reset, and the time for that had passed. */
    HOST_RESET(
            "the host announced its reset, and the time that it gave for that has passed",
            "PROTOCOL.md 3: a newer boot ends the wait",
            "the host not having fenced itself"),
    /** The host was removed from the liveset because it had rebooted, which proves that its previous run is over. */
    HOST_RESTARTED(
            "the host restarted before it was removed",
            "PROTOCOL.md 3: a newer boot ends the wait",
            "the host not having been reset"),
    /** The host was removed from the liveset because a {@link PowerFencer} confirmed that it had no power. */
    HOST_POWERED_OFF(
            "the host did not survive the round of fault handling, and was seen without power",
            "PROTOCOL.md 3: a newer boot ends the wait",
            "the surviving hosts seeing it on both the network and the statefile; without a power fencer it would have"
                    + " been removed later"),
    /**
     * The host must leave the liveset. A surviving host has made that decision and is asking the host to fence itself.
     */
    EVICTED(
            "the host did not survive the round of fault handling; it is asked to fence itself",
            "PROTOCOL.md 5, step 4: fence_request",
            "the surviving hosts seeing it on both the network and the statefile"),
    /** The agent failed to start or was not allowed to continue. The evidence contains the error code. */
    START_REFUSED(
            "the agent of this host did not start, or stopped",
            "TROUBLESHOOTING.md: start failures",
            "following the advice in the error message"),
    /** The host left the pool cleanly. */
    LEFT("this host left the pool cleanly", "PROTOCOL.md 6: leaving", "nobody having asked for it"),
    /** The host's agent started. */
    STARTED("the agent of this host started", "RECOVERY.md, E8: agent start", "nobody having started it"),
    /**
     * The host's previous run ended without recording a reason, for example in a power cut, a crash or a watchdog
     * reset.
     */
    NO_LAST_WORDS(
            "the former life of this host ended without a word: a loss of power, a crash, or its watchdog",
            "PROTOCOL.md 3: dead-man switch",
            "unknown; check what the other hosts logged about this host"),
    /** A different host became master, or the pool lost its master. */
    MASTER_CHANGED(
            "the holder of the master lock changed",
            "PROTOCOL.md 5: master lock",
            "the former master staying in the liveset and not giving up the role"),
    /** The master assigned a VM to another host because the VM's host had left the liveset. */
    VM_RESTARTED(
            "a VM of this host is started on another host",
            "RECOVERY.md, E4: assign",
            "the host staying in the liveset");

    private final String words;
    private final String rule;
    private final String remedy;

    VerdictCode(String words, String rule, String remedy) {
        this.words = words;
        this.rule = rule;
        this.remedy = remedy;
    }

    /** Returns a description of the decision, without the host's name. */
    public String words() {
        return words;
    }

    /** Returns why a host was fenced or removed, in an operator's words that are phrased to follow a colon. */
    public String cause() {
        return switch (this) {
            case STATEFILE_LOST -> "it lost its storage while other hosts still had it";
            case NETWORK_LOST -> "it lost the network but still had storage";
            case BOTH_LOST -> "it lost both the network and its storage";
            case RULE2_BROKEN -> "the pool had lost both its storage and another host";
            case FENCE_REQUESTED, EVICTED -> "the other hosts lost contact with it";
            case FAULT_HANDLING_STUCK -> "after a fault, the hosts could not agree in time on which should survive";
            case WATCHDOG_STARVED -> "its heartbeats or statefile writes stalled for too long";
            case TIME_JUMPED -> "it was frozen for longer than its watchdog timeout";
            case STATEFILE_REPLACED -> "the statefile was reformatted or replaced";
            case HEALTH_CHECK_FAILED -> "its management agent failed, or the storage of a VM hung";
            case OPERATOR -> "an operator forced it to stop while it was running protected VMs";
            case AGENT_FAILED -> "Liveset hit an internal error";
            case HOST_REMOVED -> "it stopped responding";
            case HOST_RESET -> "it reset itself";
            case HOST_RESTARTED -> "it rebooted";
            case HOST_POWERED_OFF -> "it is powered off";
            case LEFT -> "it left the pool cleanly";
            default -> words;
        };
    }

    /** Returns the manual page and section that define the rule behind this decision. */
    public String rule() {
        return rule;
    }

    /** Returns a description, for the operator, of what would have led to a different decision. */
    public String remedy() {
        return remedy;
    }

    /** Returns whether this kind of decision, when a host makes it about itself, ends that host's current run. */
    public boolean endsLife() {
        return ordinal() <= AGENT_FAILED.ordinal() || this == START_REFUSED || this == LEFT;
    }
}
