package dev.liveset.member;

import dev.liveset.HostConfig;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Capabilities;
import dev.liveset.recovery.Manifest;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** A host in a {@link PoolView}. Immutable. Compare hosts of different views by their {@link #id}. */
@NullMarked
public final class HostView {
    /** The state of a host. Later releases may add states. */
    public enum State {
        /** In the liveset, and responding. */
        ONLINE,
        /** Still in the liveset, but silent on both the network and the statefile. */
        NOT_RESPONDING,
        /** Sending heartbeats, but not in the liveset yet. */
        JOINING,
        /** Out of the liveset, although it should be in it. */
        OFFLINE,
        /** Moving its VMs away before a reboot. */
        LEAVING,
        /** Out of the pool on purpose, until it starts again. */
        SHUT_DOWN,
        /** Moving its VMs away before maintenance. */
        ENTERING_MAINTENANCE,
        /** Out of the pool until an operator brings it back. */
        MAINTENANCE,
        /** The observer is offline itself. */
        UNKNOWN,
        /** Out of the pool with its VMs running, until its member starts again; see {@link Member#suspend}. */
        SUSPENDED
    }

    private final PoolPicture picture;
    private final int index;
    private final List<VmView> vms;

    HostView(PoolPicture picture, int index, List<VmView> vms) {
        this.picture = picture;
        this.index = index;
        this.vms = List.copyOf(vms);
    }

    /** Returns the id that commands take. */
    public UUID id() {
        return config().id().uuid();
    }

    /** Returns the name that the host was admitted with. */
    public String name() {
        return config().name();
    }

    /** Returns where the host receives heartbeats, one address for each network. */
    public List<InetSocketAddress> addresses() {
        return config().addresses();
    }

    /** Returns the host's state. */
    public State state() {
        if (picture.isSuspended(index)) {
            return State.SUSPENDED;
        } else if (isInMaintenance()) {
            return isLive() ? State.ENTERING_MAINTENANCE : State.MAINTENANCE;
        } else if (isTakenOut()) {
            return isLive() ? State.LEAVING : State.SHUT_DOWN;
        } else if (!picture.status().online() && index != picture.status().host()) {
            return State.UNKNOWN;
        }
        return switch (picture.state(index)) {
            case ONLINE, SILENT -> picture.isSilent(index) ? State.NOT_RESPONDING : State.ONLINE;
            case STARTING -> State.JOINING;
            default -> State.OFFLINE;
        };
    }

    /** Returns whether the host is in the liveset. One that is not may still be running VMs. */
    public boolean isLive() {
        return picture.isIn(index);
    }

    /** Returns whether the host is the master. */
    public boolean isMaster() {
        return picture.status().master() == index;
    }

    /** Returns whether the host has left the pool on purpose, or is leaving it. */
    public boolean isTakenOut() {
        return picture.isOff(index);
    }

    /** Returns whether the host is in maintenance, or is entering it. */
    public boolean isInMaintenance() {
        return picture.intent().isInMaintenance(index);
    }

    /** Returns whether an operator has closed the host to new VMs. */
    public boolean isCordoned() {
        return picture.isCordoned(index);
    }

    /** Returns whether the host fails its health check. */
    public boolean isDegraded() {
        return picture.fitness(index).degraded();
    }

    /** Returns whether the host last recorded an armed watchdog. Empty if its record could not be read. */
    public Optional<Boolean> armed() {
        return Optional.ofNullable(picture.manifest(index)).map(Manifest::armed);
    }

    /** Returns the name of the host's rack, or an empty string. */
    public String rack() {
        return picture.table().hostAttributes(index).get(Attribute.RACK);
    }

    /** Returns the optional settings that are set, by their {@link Attribute#key}. */
    public Map<String, String> settings() {
        return VmView.settings(picture.table().hostAttributes(index), picture);
    }

    /** Returns the memory that the host has for VMs. Empty if its record could not be read. */
    public OptionalLong memoryMib() {
        return picture.manifest(index) == null ? OptionalLong.empty() : OptionalLong.of(picture.memoryMib(index));
    }

    /** Returns the memory of the host's {@link #vms}. */
    public long usedMemoryMib() {
        return vms.stream().mapToLong(VmView::memoryMib).sum();
    }

    /** Returns the VMs that are, or may be, on this host. */
    public List<VmView> vms() {
        return vms;
    }

    /** Returns those of its VMs that the other hosts could not take, for lack of memory or because of a rule. */
    public List<VmView> unmovableVms() {
        Set<UUID> stuck = picture.placesWithout(index).entrySet().stream()
                .filter(place -> place.getValue() < 0)
                .map(place -> place.getKey().vm().uuid())
                .collect(Collectors.toSet());
        return vms.stream().filter(vm -> stuck.contains(vm.id())).toList();
    }

    /** Returns the time since the observer last heard this host, if it ever has. */
    public Optional<Duration> heartbeatAge() {
        return age(picture.heartbeatAgeMillis(index));
    }

    /** Returns the time since the observer last saw this host write to the statefile, if it ever has. */
    public Optional<Duration> statefileAge() {
        return age(picture.statefileAgeMillis(index));
    }

    private static Optional<Duration> age(int millis) {
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    /** Returns false for a host of release 0.1.0, which can be taken out of the pool only on its own machine. */
    public boolean supportsMaintenance() {
        return !lacks(Capabilities::followsIntent);
    }

    /** False if the host's manifest is not known. */
    boolean lacks(Predicate<Capabilities> capability) {
        Manifest manifest = picture.manifest(index);
        return manifest != null && manifest.incarnation() > 0 && !capability.test(Capabilities.of(manifest));
    }

    int index() {
        return index;
    }

    HostConfig config() {
        return picture.pool().host(index);
    }

    @Override
    public String toString() {
        return name() + " " + state();
    }
}
