package dev.liveset.daemon.control;

import java.util.Locale;

/** The options that a {@link Verb} can have. */
public enum Flag {
    WAIT("--wait", "Wait until the VMs have started, stopped or migrated."),
    VERBOSE("--verbose", "Also show the protocol's decisions and their evidence."),
    ALL("--all", "Show the full history, not only the latest entries."),
    APPLY(
            "--apply",
            "Carry out the migrations, one at a time. Without live migration, each VM is stopped and started."),
    ANYWAY("--anyway", "This once, go ahead although the pool then misses its failure target."),
    FORCE("--force", "Cut the power of a guest that must stop, and is paused or does not shut down in time."),
    DRY_RUN("--dry-run", "Only show what would happen to each VM. With several hosts, each is emptied in turn."),
    ID("id=", "The host's id, which can be any UUID; a random one by default."),
    /** The former spelling of {@code host maintenance}. */
    EVACUATE("evacuate", ""),
    FOR_REBOOT(
            "reboot", "Leave for a reboot, and rejoin afterwards. VMs that cannot migrate restart when there is room."),
    /** Asks for warnings and refusals only, because the sender confirms a command in its own way. */
    TERSE("--terse", ""),
    /** Marks a command that may have to run on the machine of the host that it names. */
    REACH("host=", "");

    private final String word;
    private final String help;

    Flag(String word, String help) {
        this.word = word;
        this.help = help;
    }

    public String option() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The flag in a request. A word with dashes precedes the command, and one that ends in = has a value. */
    public String word() {
        return word;
    }

    /** Returns what the flag does for this command. */
    public String help(Verb verb) {
        if (this == ANYWAY && verb == Verb.VM_START) {
            return "This once, start a VM whose data may be outdated.";
        } else if (this == FORCE && (verb == Verb.VM_STOP || verb == Verb.VM_RESTART)) {
            return "Cut the power instead of asking the guest to shut down.";
        } else if (this == WAIT && verb == Verb.HOST_ON) {
            return "Wait until the host is online, and its VMs are back.";
        }
        return help;
    }
}
