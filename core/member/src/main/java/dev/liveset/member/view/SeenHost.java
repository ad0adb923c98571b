package dev.liveset.member.view;

import dev.liveset.HostConfig;
import dev.liveset.member.HostView;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Manifest;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** A host in a {@link SeenPool}. */
public final class SeenHost extends HostView {
    /**
     * All that a view says about a host, apart from its VMs.
     *
     * @param index the host's slot in the pool
     * @param armed null if the host's record could not be read, and {@code memoryMib} is then -1
     * @param heartbeatAgeMillis -1 for never, as is {@code statefileAgeMillis}
     * @param otherGuests the guests outside the pool that a live host runs
     * @param failedMoves for each VM whose last migration from this host has failed, its id and the destination's slot
     */
    public record Facts(
            int index,
            HostConfig config,
            State state,
            boolean isLive,
            boolean isMaster,
            boolean isTakenOut,
            boolean isInMaintenance,
            boolean isCordoned,
            boolean isDegraded,
            Boolean armed,
            String rack,
            Map<String, String> settings,
            long memoryMib,
            int heartbeatAgeMillis,
            int statefileAgeMillis,
            List<UUID> otherGuests,
            Map<String, String> failedMoves) {

        static Facts of(PoolPicture picture, int index) {
            Manifest manifest = picture.manifest(index);
            return new Facts(
                    index,
                    picture.pool().host(index),
                    stateOf(picture, index),
                    picture.isIn(index),
                    picture.status().master() == index,
                    picture.isOff(index),
                    picture.intent().isInMaintenance(index),
                    picture.isCordoned(index),
                    picture.fitness(index).degraded(),
                    manifest == null ? null : manifest.armed() || picture.hasRunningWatchdog(index),
                    picture.table().hostAttributes(index).get(Attribute.RACK),
                    SeenVm.settings(picture.table().hostAttributes(index), picture.pool()),
                    picture.memoryMib(index),
                    picture.heartbeatAgeMillis(index),
                    picture.statefileAgeMillis(index),
                    manifest == null || !picture.isIn(index)
                            ? List.of()
                            : manifest.foreign().stream()
                                    .map(guest -> guest.vm().uuid())
                                    .toList(),
                    manifest == null ? Map.of() : failedMoves(manifest));
        }

        private static Map<String, String> failedMoves(Manifest manifest) {
            Map<String, String> moves = new TreeMap<>();
            for (Answer answer : manifest.answers()) {
                if (answer.kind() == Answer.Kind.REFUSED && !answer.words().isBlank() && !answer.isBusy()) {
                    moves.put(
                            answer.vm().uuid().toString(),
                            Integer.toString(answer.permit().host()));
                }
            }
            return moves;
        }
    }

    private final SeenPool pool;
    private final Facts facts;
    private final List<SeenVm> vms;

    SeenHost(SeenPool pool, Facts facts, List<SeenVm> vms) {
        this.pool = pool;
        this.facts = facts;
        this.vms = List.copyOf(vms);
    }

    @Override
    public UUID id() {
        return config().id().uuid();
    }

    @Override
    public String name() {
        return config().name();
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return config().addresses();
    }

    @Override
    public State state() {
        return facts.state;
    }

    private static State stateOf(PoolPicture picture, int index) {
        if (picture.isSuspended(index)) {
            return State.SUSPENDED;
        } else if (picture.intent().isInMaintenance(index)) {
            return picture.isIn(index) ? State.ENTERING_MAINTENANCE : State.MAINTENANCE;
        } else if (picture.isOff(index)) {
            return picture.isIn(index) ? State.LEAVING : State.SHUT_DOWN;
        } else if (!picture.status().online() && index != picture.status().host()) {
            return State.UNKNOWN;
        }
        return switch (picture.state(index)) {
            case ONLINE, SILENT -> picture.isSilent(index) ? State.NOT_RESPONDING : State.ONLINE;
            case STARTING -> State.JOINING;
            default -> State.OFFLINE;
        };
    }

    @Override
    public boolean isLive() {
        return facts.isLive;
    }

    @Override
    public boolean isMaster() {
        return facts.isMaster;
    }

    @Override
    public boolean isTakenOut() {
        return facts.isTakenOut;
    }

    @Override
    public boolean isInMaintenance() {
        return facts.isInMaintenance;
    }

    @Override
    public boolean isCordoned() {
        return facts.isCordoned;
    }

    @Override
    public boolean isDegraded() {
        return facts.isDegraded;
    }

    @Override
    public Optional<Boolean> armed() {
        return Optional.ofNullable(facts.armed);
    }

    @Override
    public String rack() {
        return facts.rack;
    }

    @Override
    public Map<String, String> settings() {
        return facts.settings;
    }

    @Override
    public OptionalLong memoryMib() {
        return facts.memoryMib < 0 ? OptionalLong.empty() : OptionalLong.of(facts.memoryMib);
    }

    @Override
    public List<VmView> vms() {
        return Collections.unmodifiableList(vms);
    }

    @Override
    public List<UUID> otherGuests() {
        return facts.otherGuests;
    }

    @Override
    public List<VmView> unmovableVms() {
        Set<UUID> stuck = pool.explanations().unmovable(this);
        return vms.stream()
                .filter(vm -> stuck.contains(vm.id()))
                .map(VmView.class::cast)
                .toList();
    }

    @Override
    public Optional<Duration> heartbeatAge() {
        return age(facts.heartbeatAgeMillis);
    }

    @Override
    public Optional<Duration> statefileAge() {
        return age(facts.statefileAgeMillis);
    }

    private static Optional<Duration> age(int millis) {
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    public List<SeenVm> seenVms() {
        return vms;
    }

    public Facts facts() {
        return facts;
    }

    public int index() {
        return facts.index;
    }

    public HostConfig config() {
        return facts.config;
    }
}
