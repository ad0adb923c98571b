package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.runtime.host.PoolListener;
import dev.liveset.runtime.support.EventText;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Describes the changes of a host's state, and the pool's events, in one line each. */
public final class StatusLines {
    /** With more VMs, the host's state only counts them, and a change names the VMs that came or went. */
    private static final int MOST_NAMED = 8;

    private final Consumer<String> lines;
    private PoolConfig pool;
    private PoolTable table = PoolTable.EMPTY;
    private long excluded;
    private String lastState = "";
    private Set<VmId> lastRunning = Set.of();
    private String lastPicture = "";

    /** Gives the lines to this receiver. */
    public StatusLines(Consumer<String> lines) {
        this.lines = lines;
    }

    /** Returns the listener for an agent of this configuration. A state that the last agent has told is not repeated. */
    public PoolListener of(PoolConfig config) {
        return event -> onEvent(config, event);
    }

    private synchronized void onEvent(PoolConfig config, PoolEvent event) {
        pool = config;
        if (event instanceof PoolEvent.StatusChanged changed) {
            sayChanges(changed.status());
            table = changed.status().table();
            excluded = changed.status().excluded();
        } else if (event instanceof PoolEvent.HostRemoved removed) {
            int host = removed.verdict().host();
            boolean hasLeft = HostSet.contains(excluded, host);
            VerdictCode code = hasLeft ? VerdictCode.LEFT : removed.verdict().code();
            lines.accept("removed " + name(host) + ": " + code.cause());
        } else if (event instanceof PoolEvent.Overcommitted alert) {
            lines.accept(alert.raised() ? "overcommitted: " + EventText.shortfall(alert) : "overcommitted no more");
        } else if (event instanceof PoolEvent.RestartFailed failed) {
            lines.accept(name(table, failed.vm()) + " not started: " + failed.why());
        } else if (event instanceof PoolEvent.Warning warning) {
            tell(warning.news());
        } else {
            EventText.warning(event, this::name).ifPresent(this::warning);
        }
    }

    private void tell(PoolNews news) {
        for (VerdictCode code : VerdictCode.values()) {
            if (news instanceof PoolNews.HostFenced fenced && code.name().equals(fenced.code())) {
                HostFailure failure = new HostFailure(name(fenced.host()), code, 0, "");
                warning(failure.withoutTime() + " " + failure.advice());
                return;
            }
        }
        warning(news.sentence());
    }

    private void sayChanges(PoolStatus status) {
        String state = state(pool, status);
        Set<VmId> running = running(status);
        boolean isCounted = running.size() > MOST_NAMED;
        String picture = isCounted ? state + ", runs " + running.size() + " VMs" : picture(pool, status);
        if (isCounted ? !state.equals(lastState) : !picture.equals(lastPicture)) {
            lines.accept(picture);
        }
        if (isCounted && !running.equals(lastRunning)) {
            lines.accept("runs " + running.size() + " VMs" + difference("now", running, lastRunning, status.table())
                    + difference("no longer", lastRunning, running, table));
        }
        lastState = state;
        lastRunning = running;
        lastPicture = picture;
    }

    private static String difference(String label, Set<VmId> some, Set<VmId> others, PoolTable table) {
        Set<VmId> rest = new LinkedHashSet<>(some);
        rest.removeAll(others);
        return rest.isEmpty() ? "" : ", " + label + " " + names(rest, table);
    }

    /** The host's state in one line, for example {@code online, liveset h1 h2, master h1, armed, runs vm1}. */
    private static String picture(PoolConfig pool, PoolStatus status) {
        Set<VmId> running = running(status);
        return state(pool, status) + ", runs " + (running.isEmpty() ? "nothing" : names(running, status.table()));
    }

    private static Set<VmId> running(PoolStatus status) {
        Set<VmId> running = new LinkedHashSet<>();
        for (Claim claim : status.claims()) {
            if (claim.state() != ClaimState.CLAIMED && claim.state() != ClaimState.INCOMING) {
                running.add(claim.vm());
            }
        }
        return running;
    }

    private static String names(Set<VmId> vms, PoolTable table) {
        Map<VmId, String> known = new HashMap<>();
        for (VmRecord record : table.vms()) {
            if (vms.contains(record.vm())) {
                known.put(record.vm(), record.name());
            }
        }
        return vms.stream().map(vm -> known.getOrDefault(vm, vm.toString())).collect(Collectors.joining(" "));
    }

    private static String state(PoolConfig pool, PoolStatus status) {
        StringJoiner liveset = new StringJoiner(" ");
        for (long left = status.liveset(); left != 0; left &= left - 1) {
            liveset.add(pool.host(HostSet.lowest(left)).name());
        }

        return (status.online() ? "online" : "offline")
                + ", liveset " + (status.liveset() == 0 ? "nobody" : liveset)
                + ", master "
                + (status.master() < 0 ? "nobody" : pool.host(status.master()).name())
                + (status.armed() ? ", armed" : ", not armed")
                + (status.statefileAccess() ? "" : ", without statefile")
                + (status.sr2() ? ", survival rule 2" : "");
    }

    /** The VM's name, or its id if the VM is not in the table. */
    private static String name(PoolTable table, VmId vm) {
        VmRecord known = table.find(vm);
        return known == null ? vm.toString() : known.name();
    }

    private String name(int host) {
        return pool.host(host).name();
    }

    private void warning(String sentence) {
        lines.accept("warning: " + sentence);
    }
}
