package dev.liveset.daemon.status;

import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.daemon.support.TimeText;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A problem with the pool, described for an administrator who needs to act on it.
 *
 * @param about identifies the problem for as long as it lasts: its kind in one word, then the host or VM if there is
 *     one
 * @param code the name of XenServer's alert for it; empty if there is none
 * @param sinceMillis the wall-clock time at which it began; 0 if unknown
 * @param what a sentence that says what is wrong
 * @param toDo a sentence that says what to do; a command in it comes last
 * @param detail the cause in the protocol's terms, shown only on request; may be empty
 */
public record Trouble(String about, String code, long sinceMillis, String what, String toDo, String detail) {
    /** How soon an administrator should look at a problem, most urgent first. */
    public enum Urgency {
        /** A host, a VM or the pool is not working. */
        CRITICAL,
        /** Everything works, but may not survive a failure. */
        WARNING,
        /** The pool is not in its intended layout. */
        NOTICE
    }

    /** A problem without protocol detail. */
    public Trouble(String about, String code, long sinceMillis, String what, String toDo) {
        this(about, code, sinceMillis, what, toDo, "");
    }

    /** Reports that this host or the whole pool has lost the statefile. */
    static Optional<Trouble> ofDisk(PoolStatus status, String host, long sinceMillis) {
        if (status.sr2()) {
            return Optional.of(new Trouble(
                    "disk",
                    "HA_STATEFILE_LOST",
                    sinceMillis,
                    "The whole pool has lost the statefile. VMs keep running, but none can be started or migrated.",
                    "Restore the storage, and do not shut down any host until then. If it is"
                            + " permanently lost: liveset ha disk PATH"));
        }
        return status.statefileAccess() || !status.online()
                ? Optional.empty()
                : Optional.of(new Trouble(
                        "disk",
                        "HA_STATEFILE_LOST",
                        sinceMillis,
                        host + " has lost access to the statefile.",
                        "Check " + host
                                + "'s path to the storage. It will be fenced if other hosts still have access."));
    }

    /** Reports that the pool has no master. */
    static Optional<Trouble> ofMaster(PoolStatus status, long sinceMillis) {
        return status.master() >= 0 || !status.online()
                ? Optional.empty()
                : Optional.of(new Trouble(
                        "master",
                        "",
                        sinceMillis,
                        "The pool has no master, so it cannot restart VMs or accept commands.",
                        "Wait a few seconds; a new master is elected as soon as the hosts reach the statefile."));
    }

    /** Reports that the pool tolerates fewer host failures than its target. {@code now} is -1 if unknown. */
    static Optional<Trouble> ofOvercommitment(PoolStatus status, int now, long sinceMillis) {
        int target = status.table().hostFailuresToTolerate();
        return !status.table().haEnabled() || now < 0 || now >= target
                ? Optional.empty()
                : Optional.of(new Trouble(
                        "promise",
                        "HA_POOL_OVERCOMMITTED",
                        sinceMillis,
                        "The pool can tolerate " + failures(now) + ", but its target is " + target + ".",
                        "Bring offline hosts back, free some memory, or lower the target: liveset ha tolerate " + now));
    }

    /** Reports that a host's watchdog is not armed. */
    static Trouble ofWatchdog(String host, long sinceMillis) {
        return new Trouble(
                "watchdog " + host,
                "",
                sinceMillis,
                host + " has no armed watchdog, so its VMs will not restart elsewhere if it fails.",
                "Set up a hardware watchdog on " + host + "; see WATCHDOG.md in the manual.");
    }

    /** Formats a number of host failures. */
    public static String failures(int count) {
        return TextTable.count(count, "host failure");
    }

    /** Groups the troubles that differ only in their host or VM, and keeps their order. */
    public static Collection<List<Trouble>> byKind(List<Trouble> troubles) {
        return troubles.stream()
                .collect(Collectors.groupingBy(Trouble::kind, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private String kind() {
        return about.split(" ", 2)[0];
    }

    public Urgency urgency() {
        return switch (kind()) {
            case "disk", "network", "master", "host", "silence", "offline", "VM", "copies" -> Urgency.CRITICAL;
            case "placement", "new", "off" -> Urgency.NOTICE;
            default -> Urgency.WARNING;
        };
    }

    /** The name of the host or VM that it is about; for any other trouble, its kind. */
    public String subject() {
        return about.substring(about.indexOf(' ') + 1);
    }

    /** What is wrong, with the time at which it began unless the sentence already has that. */
    public String headline() {
        String since = sinceMillis > 0 ? TimeText.at(sinceMillis) : "";
        return what.contains(since) ? what : what + " (Since " + since + ".)";
    }

    /** What is wrong and what to do, as one text. */
    public String words() {
        return headline() + " " + toDo;
    }
}
