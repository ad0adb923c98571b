package dev.liveset.member.commands;

import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.history.Notices;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.settings.Notation;
import dev.liveset.recovery.settings.VmFields;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes a command for the journal, also one that names a host or VM which does not exist.
 *
 * @param status null if this host has none
 */
public record CommandText(PoolConfig pool, PoolStatus status, long nowMillis) {
    static final String MAINTENANCE = "put %s into maintenance";
    static final String MAINTENANCE_ANYWAY = MAINTENANCE + " regardless of the target";
    public static final String REBOOT = "take %s out for a reboot";
    public static final String HOST_ON = "bring %s back";

    public static String maintenance(boolean anyway, boolean force) {
        return (anyway ? MAINTENANCE_ANYWAY : MAINTENANCE) + force(force);
    }

    private static String force(boolean isForced) {
        return isForced ? " by force" : "";
    }

    JournalEntry of(PoolCommand command) {
        if (command instanceof PoolCommand.EnableHa ha) {
            return of("switch HA " + (ha.enabled() ? "on" : "off"));
        } else if (command instanceof PoolCommand.SetHostFailuresToTolerate tolerate) {
            return of("tolerate " + Words.count(tolerate.target(), "host failure"));
        } else if (command instanceof PoolCommand.DefineVm define) {
            return ofNew("define ", define.vm());
        } else if (command instanceof PoolCommand.AddVm add) {
            return ofNew("add ", add.vm());
        } else if (command instanceof PoolCommand.Protect protect) {
            return ofNew("protect ", protect.vm());
        } else if (command instanceof PoolCommand.EditVm edit
                && edit.values().attributes().equals(Attributes.anyway(true))) {
            return ofVm("let ", edit.values().vm(), " start anyway, even on outdated data");
        } else if (command instanceof PoolCommand.EditVm edit) {
            return ofVm("set ", edit.values().vm(), " " + settings(edit.values(), edit.settings()));
        } else if (command instanceof PoolCommand.EditHost edit) {
            return ofHost("set %s " + attributes(edit.changes()), edit.host());
        } else if (command instanceof PoolCommand.EditPool edit) {
            return of(
                    edit.changes().equals(AutoMoves.PAUSE)
                            ? "pause automatic rebalancing"
                            : "set " + attributes(edit.changes()));
        } else if (command instanceof PoolCommand.RemoveVm remove) {
            return ofVm("remove ", remove.vm(), "");
        } else if (command instanceof PoolCommand.StartVm start) {
            return ofVm("start ", start.vm(), start.preferredHost() < 0 ? "" : " on " + name(start.preferredHost()));
        } else if (command instanceof PoolCommand.ShutdownVm stop) {
            return ofVm("stop ", stop.vm(), force(stop.force()));
        } else if (command instanceof PoolCommand.MoveVm move) {
            return ofVm("migrate ", move.vm(), " to " + name(move.toHost()) + force(move.force()));
        } else if (command instanceof PoolCommand.Maintenance maintenance) {
            return ofHost(maintenance(maintenance.anyway(), maintenance.force()), maintenance.host());
        } else if (command instanceof PoolCommand.LeaveForReboot reboot) {
            return ofHost(REBOOT, reboot.host());
        } else if (command instanceof PoolCommand.HostOn on) {
            return ofHost(HOST_ON, on.host());
        } else if (command instanceof PoolCommand.ConfirmHostDead dead) {
            return ofHost("confirm that %s is off", dead.host());
        } else if (command instanceof PoolCommand.PoolOff) {
            return of("switch the pool off");
        }
        return of(command instanceof PoolCommand.PoolOn ? "switch the pool on" : command.toString());
    }

    JournalEntry of(PoolConfig wanted) {
        List<String> parts = new ArrayList<>();
        if (wanted.policy() != pool.policy()) {
            parts.add("the policy to " + wanted.policy().name().toLowerCase(Locale.ROOT));
        }
        if (!wanted.timings().equals(pool.timings())) {
            parts.add("the timings");
        }
        if (!wanted.edition().statefile().equals(pool.edition().statefile())) {
            parts.add("the statefile");
        }
        if (!wanted.hosts().equals(pool.hosts())) {
            parts.add("the hosts to " + String.join(", ", wanted.names(wanted.countedHosts())));
        }
        return of("change " + (parts.isEmpty() ? "the configuration" : Words.and(parts)));
    }

    JournalEntry of(String text) {
        return JournalEntry.of(JournalEvent.Type.COMMAND, nowMillis, "").with(Field.COMMAND, text);
    }

    /** @param text has {@code %s} for the host's name */
    JournalEntry ofHost(String text, int host) {
        JournalEntry entry = of(text.replace("%s", name(host)));
        return exists(host) ? entry.about(pool.host(host)) : entry;
    }

    private JournalEntry ofNew(String verb, VmRecord vm) {
        return of(verb + vm.name() + " " + settings(vm, Set.of(VmSetting.MEMORY, VmSetting.PROTECTION)))
                .about(vm.vm(), vm.name());
    }

    private JournalEntry ofVm(String verb, VmId vm, String rest) {
        String name = Notices.nameOf(vm, status);
        return of(verb + name + rest).about(vm, name);
    }

    private String settings(VmRecord vm, Set<VmSetting> changed) {
        List<String> pairs = new ArrayList<>();
        for (VmFields field : VmFields.values()) {
            if (changed.contains(field.setting())) {
                pairs.add(field.key() + "=" + field.write(vm, Notation.COMMAND, pool));
            }
        }
        if (changed.contains(VmSetting.ATTRIBUTES)) {
            pairs.add(attributes(vm.attributes()));
        }
        return String.join(" ", pairs);
    }

    private String attributes(Attributes changes) {
        List<String> pairs = new ArrayList<>(changes.format(this::name));
        // The format leaves out what the command clears.
        Stream.of(changes.text().split(" ", -1))
                .filter(pair -> pair.endsWith("="))
                .forEach(pair -> pairs.add(pair + "none"));
        Stream.of(Attribute.LABELS, Attribute.REQUIRES, Attribute.RESOURCES)
                .filter(changes::clears)
                .forEach(list -> pairs.add(list.key() + "=none"));
        return String.join(" ", pairs);
    }

    private String name(int host) {
        return exists(host) ? pool.host(host).name() : "host " + host;
    }

    private boolean exists(int host) {
        return host >= 0 && host < pool.hostCount();
    }
}
