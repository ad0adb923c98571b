package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.member.HostView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.Resize;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A VM in a {@link SeenPool}. */
public final class SeenVm extends VmView {
    private final SeenPool pool;
    private final int index;
    private final VmRecord record;
    private final int host;
    private final int assignedHost;
    private final Claim claim;
    private final State state;

    /** Creates a client's copy, whose record has only the VM's settings and whether it should run. */
    public SeenVm(SeenPool pool, int index, VmRecord record, State state, int host, int assignedHost) {
        this.pool = pool;
        this.index = index;
        this.record = record;
        this.state = state;
        this.host = host;
        this.assignedHost = assignedHost;
        claim = null;
    }

    SeenVm(SeenPool pool, int index, PoolPicture.Vm placed) {
        this.pool = pool;
        this.index = index;
        record = placed.record();
        host = placed.host();
        assignedHost = PoolPicture.assignedHost(record);
        claim = placed.claim();
        state = switch (placed.state()) {
            case RUNS ->
                switch (claim.problem()) {
                    case PAUSED, DISK_LOST, DISK_LOST_TOO_LONG, DISK_FULL -> State.PAUSED;
                    case CRASHED -> State.CRASHED;
                    default -> State.RUNNING;
                };
            case STARTS -> State.STARTING;
            case MOVES -> State.MIGRATING;
            case STOPS -> State.STOPPING;
            case DOWN -> State.DOWN;
            case UNCLEAR -> State.UNKNOWN;
            case OFF -> State.STOPPED;
        };
    }

    /** Whether the VM should stop, but its guest has not shut down. */
    public boolean staysUp() {
        return claim != null && claim.problem() == Claim.Problem.STAYS_UP;
    }

    @Override
    public UUID id() {
        return record.vm().uuid();
    }

    @Override
    public String name() {
        return record.name();
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public Optional<HostView> host() {
        return pool.hostAt(host).map(HostView.class::cast);
    }

    @Override
    public Optional<HostView> assignedHost() {
        return pool.hostAt(assignedHost).map(HostView.class::cast);
    }

    @Override
    public boolean shouldRun() {
        return record.shouldRun();
    }

    @Override
    public Optional<Problem> whyNotRunning() {
        return pool.explanations().whyNotRunning(this);
    }

    @Override
    public Optional<Problem> whyNotMoved() {
        return pool.explanations().whyNotMoved(this);
    }

    @Override
    public Optional<String> whyNotCovered() {
        return pool.explanations().whyNotCovered(this);
    }

    @Override
    public VmSpec spec() {
        return VmSpec.of(record, pool.config());
    }

    @Override
    public long memoryMib() {
        return Resize.of(record).nextMib();
    }

    @Override
    public long presentMemoryMib() {
        return Resize.of(record).presentMib();
    }

    @Override
    public VmRecord.Protection protection() {
        return record.protection();
    }

    @Override
    public int order() {
        return record.order();
    }

    @Override
    public Duration startDelay() {
        return Duration.ofMillis(record.startDelayMillis());
    }

    @Override
    public List<HostView> allowedHosts() {
        return hosts(record.eligibleHosts());
    }

    @Override
    public Map<String, String> labels() {
        return record.labels();
    }

    @Override
    public Map<String, Long> resources() {
        return record.resources();
    }

    @Override
    public List<HostView> unfitHosts() {
        return hosts(record.eligibleHosts() & record.attributes().hosts(Attribute.CANNOT_START_ON));
    }

    private List<HostView> hosts(long set) {
        return set == HostSet.EMPTY
                ? List.of()
                : pool.seenHosts().stream()
                        .filter(one -> HostSet.contains(set, one.index()))
                        .map(HostView.class::cast)
                        .toList();
    }

    @Override
    public int group() {
        return record.group();
    }

    @Override
    public boolean isAlwaysApart() {
        return record.hardGroup();
    }

    @Override
    public boolean staysDown() {
        return record.haltedStaysDown();
    }

    @Override
    public Map<String, String> settings() {
        return settings(Resize.asNext(record).attributes(), pool.config());
    }

    static Map<String, String> settings(Attributes attributes, PoolConfig pool) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String pair : attributes.format(host -> pool.host(host).name())) {
            String[] parts = pair.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return Collections.unmodifiableMap(settings);
    }

    /** Whether the VM has started, although its guest may not work. */
    public boolean isUp() {
        return state == State.RUNNING || state == State.PAUSED || state == State.CRASHED || state == State.MIGRATING;
    }

    /** The VM's index in the table and for the planner. */
    public int index() {
        return index;
    }

    public int hostIndex() {
        return host;
    }

    public PoolConfig config() {
        return pool.config();
    }

    public VmRecord record() {
        return record;
    }

    Claim claim() {
        return claim;
    }
}
