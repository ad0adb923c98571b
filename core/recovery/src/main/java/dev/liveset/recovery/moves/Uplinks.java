package dev.liveset.recovery.moves;

import dev.liveset.HostSet;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.UplinkNote.State;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The {@link UplinkNote}s of all hosts (RECOVERY.md, "A dead uplink"). An uplink is <i>troubled</i> if it is down or
 * unsteady. The argument {@code networks} is the text of a VM's note, and each result is a {@link HostSet}.
 */
public final class Uplinks {
    /** The hosts that report on one network. */
    private record Hosts(long down, long troubled, long up) {
        static final Hosts NONE = new Hosts(HostSet.EMPTY, HostSet.EMPTY, HostSet.EMPTY);

        Hosts with(int host, State state) {
            return new Hosts(
                    state == State.DOWN ? HostSet.with(down, host) : down,
                    state == State.UP ? troubled : HostSet.with(troubled, host),
                    state == State.UP ? HostSet.with(up, host) : up);
        }
    }

    private final Map<String, Hosts> byNetwork = new HashMap<>();
    private boolean hasTrouble;

    public Uplinks(IntFunction<Attributes> hostAttributes) {
        for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
            UplinkNote note = UplinkNote.of(hostAttributes.apply(host));
            hasTrouble |= note.hasTrouble();
            for (Map.Entry<String, State> network : note.states().entrySet()) {
                byNetwork.put(network.getKey(), hostsOf(network.getKey()).with(host, network.getValue()));
            }
        }
    }

    /** Returns the note of a stored record. */
    public static String networksOf(VmRecord vm) {
        return vm.attributes().get(UplinkNote.NETWORKS_KEY);
    }

    public boolean hasTrouble() {
        return hasTrouble;
    }

    /** Returns the hosts on which one of the networks is down. */
    public long down(String networks) {
        long hosts = HostSet.EMPTY;
        for (String id : UplinkNote.ids(networks)) {
            hosts |= hostsOf(id).down;
        }
        return hosts;
    }

    /** Returns the hosts on which one of the networks is troubled. */
    public long troubled(String networks) {
        return worseThan(-1, networks);
    }

    /**
     * Returns the hosts on which a VM would lose a network that it has now.
     *
     * @param source the VM's host, or -1
     */
    public long worseThan(int source, String networks) {
        if (networks.isEmpty()) {
            return HostSet.EMPTY;
        }
        long hosts = HostSet.EMPTY;
        for (String id : UplinkNote.ids(networks)) {
            long troubled = hostsOf(id).troubled;
            if (source < 0 || !HostSet.contains(troubled, source)) {
                hosts |= troubled;
            }
        }
        return hosts;
    }

    /** Returns the hosts on which a VM would get back a network that is down on its host, and would lose none. */
    public long betterThan(int source, String networks) {
        long hosts = HostSet.EMPTY;
        for (String id : UplinkNote.ids(networks)) {
            if (HostSet.contains(hostsOf(id).down, source)) {
                hosts |= hostsOf(id).up;
            }
        }
        return hosts & ~worseThan(source, networks);
    }

    private Hosts hostsOf(String id) {
        return byNetwork.getOrDefault(id, Hosts.NONE);
    }
}
