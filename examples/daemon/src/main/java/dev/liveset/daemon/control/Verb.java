package dev.liveset.daemon.control;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table of the commands that a running host answers. The command line with its help, the {@code xe} names, standard
 * input and the page all derive from it.
 *
 * <p>A usage has the command's words, its {@link Flag}s in brackets, and its parameters in capitals. A command without
 * help is not offered on the command line. An {@code xe} form has the name, and then the keys that fill the parameters:
 * {@code a|b} for alternatives, {@code [a]} if optional, and {@code ...} for all other pairs. {@code a=b} accepts a value
 * that describes what Liveset does anyway, and {@code a=*} any value.
 */
public enum Verb {
    STATUS(
            Needs.POOL,
            "status [--verbose]",
            "Shows the state of the pool and its hosts, and any problems with advice on fixing them.",
            "pool-param-list uuid=*"),
    WHY(
            Needs.POOL,
            "why [--all] [--verbose] [HOST|VM]",
            "Shows the state and the history of a host, a VM or the whole pool, newest first."),
    FATE(Needs.NOTHING, "fate [HOST] [INCARNATION]", """
            Shows whether a host is alive, fenced, has left, is silent but unarmed, or its fate is unknown.
            Only 'fenced' proves that the host's VMs have stopped. The exit code is 0 for every answer.
            By default, it shows the newest incarnation of every host."""),
    REBALANCE(
            Needs.VMS,
            "rebalance [--apply]",
            "Shows the fewest migrations that restore the VMs' placement rules and even out the hosts' memory use."),
    CONFIRM_DEAD(Needs.NOTHING, "confirm-dead HOST [INCARNATION]", """
            Confirms that a host is powered off, so that its VMs can start elsewhere.
            Check first: if the host is still running, its VMs will run twice and corrupt their disks.
            Name an earlier incarnation only if 'liveset fate' asks for that.""", "host-declare-dead " + Xe.HOST + " force=true"),
    ALERT_TEST(Needs.NOTHING, "alert test", """
            Has the local daemon send the alert LIVESET_TEST through its alert program, as raised and then as over.
            Exits with 1 if the program is missing or fails.
            Any host can become master and send alerts, so run this on every host."""),

    VM_LIST(
            Needs.VMS,
            "vm list [LABEL=VALUE]...",
            "Lists the VMs with their state and host: all, or those with these labels."),
    VM_SHOW(
            Needs.VMS,
            "vm show VM...",
            "Shows the state, problems and settings of VMs.",
            "diagnostic-vm-status " + Xe.VM,
            "vm-param-list " + Xe.VM),
    VM_ADD(Needs.VMS, "vm add NAME [MEMORY] [SETTING=VALUE]...", """
            Adds a VM to the pool, for example: liveset vm add web 512 MiB order=1
            With libvirt, the memory is read from the VM's definition unless you give more."""),
    VM_SET(
            Needs.VMS,
            "vm set VM... SETTING=VALUE...",
            "Changes the settings of VMs, for example: liveset vm set web db protection=best-effort"),
    VM_REMOVE(Needs.VMS, "vm remove VM...", "Removes stopped VMs from the pool. Their disks are not deleted."),
    VM_START(
            Needs.VMS,
            "vm start [--wait] [--anyway] VM... [HOST]",
            "Starts VMs: on the given host if it has room, otherwise on any host.",
            "vm-start " + Xe.VM + " [on] force=false paused=false"),
    VM_STOP(
            Needs.VMS,
            "vm stop [--wait] [--force] VM...",
            "Shuts VMs down. They stay stopped until you start them again.",
            "vm-shutdown " + Xe.VM + " force=false"),
    VM_RESTART(
            Needs.VMS,
            "vm restart [--wait] [--force] VM...",
            "Shuts running VMs down and starts them again, on the same hosts if possible.",
            "vm-reboot " + Xe.VM + " force=false"),
    VM_MIGRATE(
            Needs.VMS,
            "vm migrate|move [--wait] [--force] VM... HOST",
            "Migrates VMs to another host, live if the hypervisor supports it.",
            "vm-migrate " + Xe.VM + " host|host-uuid live=true force=false copy=false"),
    VM_EXPORT(Needs.VMS, "vm export", "Prints all VMs and settings as a backup: liveset vm export > vms.txt"),

    HOST_LIST(
            Needs.POOL, "host list [LABEL=VALUE]...", "Lists the hosts of the pool: all, or those with these labels."),
    HOST_SET(
            Needs.POOL,
            "host set HOST SETTING=VALUE...",
            "Changes the settings of a host, even an offline one, for example: liveset host set alpha rack=a1"),
    HOST_CORDON(Needs.POOL, "host cordon HOST", "Keeps new VMs off a host. Its own VMs keep running there."),
    HOST_UNCORDON(Needs.POOL, "host uncordon HOST", "Lets a cordoned host take VMs again."),
    HOST_ADD(Needs.POOL, "host add [--id] NAME ADDRESS:PORT...", """
            Adds a host to a running pool, for example: liveset host add delta 10.0.0.4:21694
            Afterwards, copy the configuration file and the key to the new machine and start liveset there."""),
    HOST_REMOVE(
            Needs.POOL,
            "host remove HOST",
            """
            Permanently removes a host that is switched off or in maintenance.
            Its machine cannot rejoin unless it is added again.""",
            "pool-eject " + Xe.HOST + " force=true",
            "host-forget " + Xe.HOST + " force=true"),
    HOST_REPLACE(Needs.POOL, "host replace HOST [NEW-NAME] ADDRESS:PORT...", """
            Replaces a host that is out of the pool with another machine, or changes its address.
              liveset host replace gamma epsilon 10.0.0.5:21694
              liveset host replace gamma 10.0.0.9:21694"""),
    HOST_MAINTENANCE(
            Needs.NOTHING,
            "host maintenance [--anyway] [--force] [--dry-run] [--reach] [HOST]",
            """
            Migrates a host's VMs to other hosts and takes it out of the pool until 'liveset host on'.
            Works from any host, even if the named host is down. The default is the local host.
            Refused if the pool would miss a target that you have set, unless --anyway is given.""",
            "host-evacuate " + Xe.ANY_HOST),
    HOST_OFF(Needs.NOTHING, "host off [--evacuate] [--for-reboot] [--anyway] [--force] [--reach] [HOST]", """
            Takes a host out of the pool until 'liveset host on', so that its machine can be switched off.
            The default is the local host. Refused while it runs VMs, unless --for-reboot is given."""),
    HOST_ON(Needs.NOTHING, "host on [--wait] [--reach] [HOST]", """
            Brings a host, by default the local one, back into the pool after 'host off' or 'host maintenance'.
            With --wait, it returns when the host is online and armed, and its VMs are back."""),

    HA_ON(Needs.POOL, "ha on", "Turns automatic VM restarts on."),
    HA_OFF(Needs.POOL, "ha off", "Turns automatic VM restarts off.", "pool-ha-disable"),
    HA_MAX(Needs.VMS, "ha max", "Shows how many host failures the pool can tolerate."),
    HA_DISK(Needs.POOL, "ha disk [PATH] [vms=N] [old=gone]", """
            Formats a disk or a new file, and moves the statefile there.
            vms=N makes room for more VMs. old=gone replaces a lost statefile while
            a host is down, and confirms that no host can reach the old one again."""),
    HA_NETWORK(Needs.POOL, "ha network [add|remove] [ARGUMENT]...", """
            Lists the heartbeat networks, adds one, or removes one.
              liveset ha network add alpha=10.0.1.1 beta=10.0.1.2
              liveset ha network remove 2"""),
    HA_SETTING(Needs.POOL, "ha SETTING [VALUE]", "Shows or changes a setting, for example: liveset ha tolerate 1"),

    // Commands that only xe has.
    HOST_DISABLE(Needs.NOTHING, "host disable [--reach] [HOST]", "", "host-disable " + Xe.ANY_HOST),
    HOST_ENABLE(Needs.NOTHING, "host enable [--reach] [HOST]", "", "host-enable " + Xe.ANY_HOST),
    HOST_POWER_DOWN(
            Needs.NOTHING,
            "host prepare-power-down [HOST]",
            "",
            "host-reboot [" + Xe.HOST + "]",
            "host-shutdown [" + Xe.HOST + "]"),
    HOST_UNMOVABLE(Needs.VMS, "host unmovable HOST", "", "host-get-vms-which-prevent-evacuation " + Xe.HOST),
    HOST_GET(Needs.VMS, "host get HOST PARAMETER", "", "host-param-get " + Xe.HOST + " param-name minimal=*"),
    HOST_FIND(Needs.POOL, "host find [KEY=VALUE]...", "", "host-list ..."),
    VM_GET(Needs.VMS, "vm get VM PARAMETER", "", "vm-param-get " + Xe.VM + " param-name minimal=*"),
    VM_PUT(Needs.VMS, "vm put VM KEY=VALUE...", "", "vm-param-set vm|uuid ..."),
    VM_FIND(Needs.VMS, "vm find [KEY=VALUE]...", "", "vm-list is-control-domain=false ..."),
    POOL_GET(Needs.VMS, "pool get PARAMETER", "", "pool-param-get uuid=* param-name minimal=*"),
    POOL_PUT(Needs.POOL, "pool put KEY=VALUE...", "", "pool-param-set uuid=* ..."),
    POOL_FIND(Needs.POOL, "pool find [KEY=VALUE]...", "", "pool-list ..."),
    POOL_ENABLE(
            Needs.POOL,
            "pool enable [KEY=VALUE]...",
            "",
            "pool-ha-enable heartbeat-sr-uuids=* heartbeat-sr-uuid=* ..."),
    POOL_MAX(Needs.VMS, "pool max", "", "pool-ha-compute-max-host-failures-to-tolerate"),

    // Requests of the page, and of commands that do more than ask. An upgrade sends some to another release.
    POOL_OFF(Needs.POOL, "pool off", ""),
    POOL_ON(Needs.POOL, "pool on", ""),
    POOL_WAITING(Needs.POOL, "pool waiting", ""),
    PROGRESS(Needs.NOTHING, "progress", "", "task-list"),
    EVENTS(Needs.NOTHING, "events [--wait] [CURSOR]...", ""),
    VM_ID(Needs.VMS, "vm id VM", ""),
    VM_RELEASE(Needs.VMS, "vm release VM", ""),
    VM_IMPORT(Needs.VMS, "vm import-list FILE [LINE]...", ""),
    HOST_DRAIN(Needs.POOL, "host drain HOST", ""),
    HOST_PLAN(Needs.VMS, "host plan-maintenance [--anyway] [--force] [HOST]...", ""),
    HOST_NAME(Needs.POOL, "host name", ""),
    HOST_GUESTS(Needs.NOTHING, "host guest-names", ""),
    HOST_HERE(Needs.NOTHING, "host here [HOST]", ""),
    HOST_OTHER(Needs.NOTHING, "host other HOST", ""),
    HOST_PROCESS(Needs.NOTHING, "host process", ""),
    HOST_STAYING_OUT(Needs.NOTHING, "host staying-out", ""),
    HOST_KEY(Needs.NOTHING, "host key FINGERPRINT", ""),
    HOST_TIMES(Needs.POOL, "host times", ""),
    HOST_AWAIT(Needs.NOTHING, "host await-agent", ""),
    HOST_HAND_OVER(Needs.NOTHING, "host may-hand-over|hand-over|end-now [DIGEST]", ""),

    // Only the upgrade of 0.8.0 sends these. Later command lines ask through a client.
    HOST_NAMES(Needs.POOL, "host names", ""),
    HOST_MAY_RESTART(Needs.VMS, "host may-restart HOST", ""),
    POOL_PAUSE_REBALANCING(Needs.VMS, "pool pause-rebalancing", "");

    /** What a host must have before it can answer. */
    public enum Needs {
        NOTHING,
        POOL,
        VMS
    }

    private static final class Xe {
        static final String VM = "vm|uuid|name-label";
        static final String HOST = "host|uuid|host-uuid|hostname|name-label";
        /** A host stays in maintenance across reboots, which is what auto-enable=false asks for. */
        static final String ANY_HOST = "[" + HOST + "] network-uuid=* batch-size=* auto-enable=false";
    }

    private final Needs needs;
    private final String usage;
    private final String help;
    private final String xe;

    Verb(Needs needs, String usage, String help, String... xe) {
        this.needs = needs;
        this.usage = usage;
        this.help = help;
        this.xe = String.join("\n", xe);
    }

    /** Returns the command with which these words begin. */
    public static Optional<Verb> of(List<String> typed) {
        return Stream.of(values()).filter(verb -> verb.begins(typed)).findFirst();
    }

    private boolean begins(List<String> typed) {
        int count = words().size();
        return typed.size() >= count
                && (count == 1 || typed.get(0).equals(words().get(0)))
                && names().contains(typed.get(count - 1));
    }

    private Stream<String> parts() {
        return Stream.of(usage.split(" ", -1));
    }

    /** The one or two words that name the command. */
    public List<String> words() {
        return parts().takeWhile(part -> Character.isLowerCase(part.charAt(0)))
                .map(part -> part.split("\\|", -1)[0])
                .toList();
    }

    /** The command's last word, and its aliases. */
    public List<String> names() {
        return List.of(usage.split(" ", -1)[words().size() - 1].split("\\|", -1));
    }

    public boolean has(Flag flag) {
        return usage.contains("[" + flag.option() + "]");
    }

    public List<String> parameters() {
        return parts().skip(words().size())
                .filter(part -> !part.startsWith("[--"))
                .toList();
    }

    /** Whether the command takes this number of arguments. */
    public boolean takes(int count) {
        return count
                        >= parameters().stream()
                                .filter(part -> !part.startsWith("["))
                                .count()
                && (usage.contains("...") || count <= parameters().size());
    }

    public String usage() {
        return Stream.concat(words().stream(), parameters().stream()).collect(Collectors.joining(" "));
    }

    public Needs needs() {
        return needs;
    }

    /** The lines of the help, of which the first is a summary. */
    public List<String> help() {
        return help.lines().toList();
    }

    public List<String> xeForms() {
        return xe.lines().toList();
    }
}
