package dev.liveset.member;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.Words;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;
import dev.liveset.member.support.Lazy;
import dev.liveset.recovery.PoolTable;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The whole pool at one moment, as one host sees it; see {@link Member#view}. Immutable and thread-safe.
 *
 * <p>The capacity and the problems need the planner, so they are computed on the thread that first asks for them.
 *
 * <p>A view is for display and for choosing commands. To know that a host runs no VMs, ask {@link Member#fate}.
 */
@NullMarked
public final class PoolView {
    private final UUID observer;
    private final Observations.Snapshot seen;
    private final String whyStale;

    /** Null until the member has found its pool. */
    private final @Nullable PoolPicture picture;

    private final HostView[] slots = new HostView[HostSet.MAX_HOSTS];
    private final List<HostView> hosts;
    private final List<VmView> vms;
    private final Lazy<Map<UUID, VmView>> vmsById = new Lazy<>(this::indexVms);
    private final Lazy<Map<VmId, String>> uncovered = new Lazy<>(() -> picture().uncovered());
    private final Lazy<DownReasons> reasons = new Lazy<>(() -> new DownReasons(this));
    private final Lazy<List<Problem>> problems = new Lazy<>(this::findProblems);

    /** @param whyStale empty for a current view */
    PoolView(UUID observer, @Nullable PoolPicture picture, Observations.Snapshot seen, String whyStale) {
        this.observer = observer;
        this.picture = picture;
        this.seen = seen;
        this.whyStale = whyStale;
        List<PoolPicture.Vm> placed = picture == null ? List.of() : picture.vms();
        vms = IntStream.range(0, placed.size())
                .mapToObj(index -> new VmView(this, index, placed.get(index)))
                .toList();
        Map<Integer, List<VmView>> byHost = vms.stream().collect(Collectors.groupingBy(VmView::hostIndex));
        List<Integer> indexes = picture == null ? List.of() : picture.hosts();
        indexes.forEach(host -> slots[host] = new HostView(picture(), host, byHost.getOrDefault(host, List.of())));
        hosts = indexes.stream().map(host -> slots[host]).toList();
    }

    /** Returns the pool's name. It is empty until the member has found its pool. */
    public String name() {
        return picture == null ? "" : picture.pool().name();
    }

    /** Returns the id of the host that took this view. */
    public UUID observer() {
        return observer;
    }

    /** Returns when this view was taken, by the observer's clock. */
    public Instant time() {
        return Instant.ofEpochMilli(seen.nowMillis());
    }

    /** Returns whether this view may have been incomplete or out of date even when it was taken. */
    public boolean isStale() {
        return !whyStale.isEmpty();
    }

    /** Returns why this view is stale, for example because the observer is offline or cannot read the statefile. */
    public Optional<String> whyStale() {
        return isStale() ? Optional.of(whyStale) : Optional.empty();
    }

    /** Returns whether the observer is in the liveset. */
    public boolean isOnline() {
        return picture != null && picture.status().online();
    }

    /** Returns whether the observer's regular reads and writes of the statefile succeed. */
    public boolean hasStatefileAccess() {
        return picture != null && picture.status().statefileAccess();
    }

    /** Returns whether the hosts' records of their VMs could be read. If not, VMs show where they are assigned. */
    public boolean knowsVmStates() {
        return picture != null && picture.hasDisk();
    }

    /** Returns whether the application's own scheduler runs the VMs, so that this view has none. */
    public boolean isLivesetOnly() {
        return picture != null && picture.isLivesetOnly();
    }

    /** Returns the master, or empty if there is none or the observer is offline. */
    public Optional<HostView> master() {
        return hosts.stream().filter(HostView::isMaster).findFirst();
    }

    /** Returns all hosts of the pool, whether they are running or not. */
    public List<HostView> hosts() {
        return hosts;
    }

    /** Returns the host with this id. */
    public Optional<HostView> host(UUID id) {
        return hosts.stream().filter(host -> id.equals(host.id())).findFirst();
    }

    /** Returns the host with this name. */
    public Optional<HostView> host(String name) {
        return hosts.stream().filter(host -> name.equals(host.name())).findFirst();
    }

    /** Returns all VMs of the pool, whether they are running or not. */
    public List<VmView> vms() {
        return vms;
    }

    /** Returns the VM with this id. */
    public Optional<VmView> vm(UUID id) {
        return Optional.ofNullable(vmsById.get().get(id));
    }

    /**
     * Returns the VM with this name.
     *
     * @throws IllegalArgumentException if several VMs have it
     */
    public Optional<VmView> vm(String name) {
        return vms.stream().filter(vm -> name.equals(vm.name())).reduce((one, other) -> {
            throw new IllegalArgumentException("several VMs are named '" + name + "'; use an id, such as " + one.id());
        });
    }

    /** Returns whether the pool restarts VMs after a failure. */
    public boolean haEnabled() {
        return table().haEnabled();
    }

    /** Returns whether the pool was turned off, which stops all VMs until it is turned on. */
    public boolean isOff() {
        return table().intent().poolOff();
    }

    /** Returns how many host failures the pool should tolerate. */
    public int failuresToTolerate() {
        return table().hostFailuresToTolerate();
    }

    /** Returns how many host failures the pool can tolerate now. Empty if unknown, or if VMs lack room even now. */
    public OptionalInt failuresTolerated() {
        int tolerated = isOnline() ? picture().tolerates() : -1;
        return tolerated < 0 ? OptionalInt.empty() : OptionalInt.of(tolerated);
    }

    /** Returns the problems of the pool and those that only the observer knows, most severe first. */
    public List<Problem> problems() {
        return problems.get();
    }

    /** Returns whether the pool survives the loss of any one rack. It is empty if that is unknown, or without racks. */
    public Optional<Boolean> toleratesRackLoss() {
        return racks().map(RackTolerance::survives);
    }

    /** Returns {@link #toleratesRackLoss} as a sentence, with the rack and the VMs that break it. */
    public Optional<String> explainRackLoss() {
        return racks().map(racks -> placements().sentence(racks));
    }

    private Optional<RackTolerance> racks() {
        boolean isKnown =
                knowsVmStates() && hosts.stream().anyMatch(host -> !host.rack().isEmpty());
        return isKnown
                ? Optional.of(placements().racks())
                        .filter(found -> !found.racks().isEmpty())
                : Optional.empty();
    }

    private List<Problem> findProblems() {
        List<Problem> ofPool = isOnline()
                ? ProblemSearch.in(this, seen)
                : List.of(Problem.of(
                        Problem.Code.OBSERVER_OFFLINE,
                        whyStale,
                        "Ask another host about the pool, and check this one."));
        return Stream.concat(ofPool.stream(), seen.local().stream())
                .sorted(Comparator.comparing(Problem::severity))
                .toList();
    }

    private Map<UUID, VmView> indexVms() {
        return vms.stream().collect(Collectors.toMap(VmView::id, vm -> vm));
    }

    private PoolTable table() {
        return picture == null ? PoolTable.EMPTY : picture.table();
    }

    /** There is one whenever the view has hosts. */
    PoolPicture picture() {
        return Objects.requireNonNull(picture);
    }

    PlannerPool planned() {
        return picture().planned();
    }

    Map<VmId, String> uncovered() {
        return uncovered.get();
    }

    Placements placements() {
        return new Placements(picture(), planned());
    }

    DownReasons reasons() {
        return reasons.get();
    }

    Optional<HostView> hostAt(int index) {
        return index < 0 ? Optional.empty() : Optional.ofNullable(slots[index]);
    }

    @Override
    public String toString() {
        return "Pool " + name() + ": " + hosts + ", " + Words.count(vms.size(), "VM")
                + (isStale() ? ". " + whyStale : "");
    }
}
