package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.UpdateStatus;
import dev.liveset.member.VmView;
import dev.liveset.member.support.Lazy;
import dev.liveset.recovery.settings.UpdateNote;
import dev.liveset.recovery.table.Manifest;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A view with what only Liveset reads of it: slots, records and the picture that it was taken from. */
public final class SeenPool extends PoolView {
    /**
     * What a view says about the pool as a whole.
     *
     * @param whyStale empty for a current view
     * @param statefile empty unless the pool has moved it
     */
    public record Facts(
            String name,
            UUID observer,
            long timeMillis,
            String whyStale,
            boolean isOnline,
            boolean hasStatefileAccess,
            boolean knowsVmStates,
            boolean isLivesetOnly,
            boolean haEnabled,
            boolean isOff,
            int failuresToTolerate,
            UpdateNote update,
            String statefile) {

        private static Facts of(UUID observer, PoolPicture picture, long timeMillis, String whyStale) {
            if (picture == null) {
                return new Facts(
                        "",
                        observer,
                        timeMillis,
                        whyStale,
                        false,
                        false,
                        false,
                        false,
                        false,
                        false,
                        0,
                        UpdateNote.NONE,
                        "");
            }
            UpdateNote note = UpdateNote.in(picture.table().poolAttributes());
            Manifest atWork = picture.hosts().contains(note.host()) ? picture.manifest(note.host()) : null;
            return new Facts(
                    picture.pool().name(),
                    observer,
                    timeMillis,
                    whyStale,
                    picture.status().online(),
                    picture.status().statefileAccess(),
                    picture.hasDisk(),
                    picture.isLivesetOnly(),
                    picture.table().haEnabled(),
                    picture.intent().poolOff(),
                    picture.table().hostFailuresToTolerate(),
                    note.asOf(timeMillis, atWork == null ? 0 : atWork.incarnation()),
                    picture.pool().edition().statefile().disk());
        }
    }

    /** What a member computes only when it is asked, and a client has been sent. {@link PoolView} documents it. */
    public interface Explanations {
        /** The hosts in their slots, which translates the sets of hosts in a VM's settings. */
        PoolConfig config();

        Map<String, String> settings();

        /** Negative if unknown. */
        int failuresTolerated();

        List<Problem> problems();

        Optional<Boolean> toleratesRackLoss();

        Optional<String> explainRackLoss();

        Optional<Problem> whyNotRunning(SeenVm vm);

        Optional<Problem> whyNotMoved(SeenVm vm);

        Optional<String> whyNotCovered(SeenVm vm);

        Set<UUID> unmovable(SeenHost host);
    }

    private final Facts facts;
    private final Explanations explanations;
    /** Null in a client, and until the member has found its pool. */
    private final PoolPicture picture;

    private final SeenHost[] slots = new SeenHost[HostSet.MAX_HOSTS];
    private final List<SeenHost> hosts;
    private final List<SeenVm> vms;
    private final Lazy<Map<UUID, SeenVm>> vmsById = new Lazy<>(this::indexVms);

    /**
     * @param whyStale empty for a current view
     * @param shown adds to a VM's state what the statefile does not say
     */
    SeenPool(
            UUID observer,
            PoolPicture picture,
            long timeMillis,
            String whyStale,
            UnaryOperator<PoolPicture.Vm> shown,
            Function<SeenPool, Explanations> explain) {
        this.picture = picture;
        facts = Facts.of(observer, picture, timeMillis, whyStale);
        explanations = explain.apply(this);
        List<PoolPicture.Vm> placed = picture == null ? List.of() : picture.vms();
        vms = IntStream.range(0, placed.size())
                .mapToObj(index -> new SeenVm(this, index, shown.apply(placed.get(index))))
                .toList();
        hosts = place(
                picture == null
                        ? List.of()
                        : picture.hosts().stream()
                                .map(host -> SeenHost.Facts.of(picture, host))
                                .toList());
    }

    /** Creates a client's copy. */
    public SeenPool(
            Facts facts,
            List<SeenHost.Facts> known,
            Function<SeenPool, List<SeenVm>> vmsOf,
            Explanations explanations) {
        this.facts = facts;
        this.explanations = explanations;
        picture = null;
        vms = vmsOf.apply(this);
        hosts = place(known);
    }

    private List<SeenHost> place(List<SeenHost.Facts> known) {
        Map<Integer, List<SeenVm>> byHost = vms.stream().collect(Collectors.groupingBy(SeenVm::hostIndex));
        known.forEach(
                host -> slots[host.index()] = new SeenHost(this, host, byHost.getOrDefault(host.index(), List.of())));
        return known.stream().map(host -> slots[host.index()]).toList();
    }

    @Override
    public String name() {
        return facts.name;
    }

    @Override
    public UUID observer() {
        return facts.observer;
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(facts.timeMillis);
    }

    @Override
    public Optional<String> whyStale() {
        return facts.whyStale.isEmpty() ? Optional.empty() : Optional.of(facts.whyStale);
    }

    @Override
    public boolean isOnline() {
        return facts.isOnline;
    }

    @Override
    public boolean hasStatefileAccess() {
        return facts.hasStatefileAccess;
    }

    @Override
    public boolean knowsVmStates() {
        return facts.knowsVmStates;
    }

    @Override
    public boolean isLivesetOnly() {
        return facts.isLivesetOnly;
    }

    @Override
    public List<HostView> hosts() {
        return Collections.unmodifiableList(hosts);
    }

    @Override
    public List<VmView> vms() {
        return Collections.unmodifiableList(vms);
    }

    @Override
    public Optional<VmView> vm(UUID id) {
        return seenVm(id).map(VmView.class::cast);
    }

    @Override
    public Optional<String> statefile() {
        return Optional.of(facts.statefile).filter(location -> !location.isEmpty());
    }

    @Override
    public boolean haEnabled() {
        return facts.haEnabled;
    }

    @Override
    public boolean isOff() {
        return facts.isOff;
    }

    @Override
    public int failuresToTolerate() {
        return facts.failuresToTolerate;
    }

    @Override
    public OptionalInt failuresTolerated() {
        int tolerated = explanations.failuresTolerated();
        return tolerated < 0 ? OptionalInt.empty() : OptionalInt.of(tolerated);
    }

    @Override
    public List<Problem> problems() {
        return explanations.problems();
    }

    @Override
    public Optional<UpdateStatus> update() {
        UpdateNote note = facts.update;
        long current = note.left() & HostSet.of(note.host());
        return note.state() == UpdateNote.State.OVER
                ? Optional.empty()
                : Optional.of(new UpdateStatus(
                        note.state() == UpdateNote.State.RUNNING,
                        idsIn(note.done()).toList(),
                        Stream.concat(idsIn(current), idsIn(note.left() & ~current))
                                .toList()));
    }

    private Stream<UUID> idsIn(long set) {
        return hosts.stream()
                .filter(host -> HostSet.contains(set, host.index()))
                .map(SeenHost::id);
    }

    public UpdateNote updateNote() {
        return facts.update;
    }

    @Override
    public Optional<Boolean> toleratesRackLoss() {
        return explanations.toleratesRackLoss();
    }

    @Override
    public Optional<String> explainRackLoss() {
        return explanations.explainRackLoss();
    }

    @Override
    public String nameInSlot(int index) {
        return hostAt(index).map(SeenHost::name).orElse("a removed host");
    }

    private Map<UUID, SeenVm> indexVms() {
        return vms.stream().collect(Collectors.toMap(SeenVm::id, vm -> vm));
    }

    public List<SeenHost> seenHosts() {
        return hosts;
    }

    public Optional<SeenHost> seenHost(UUID id) {
        return host(id).map(SeenHost.class::cast);
    }

    public List<SeenVm> seenVms() {
        return vms;
    }

    public Optional<SeenVm> seenVm(UUID id) {
        return Optional.ofNullable(vmsById.get().get(id));
    }

    public Facts facts() {
        return facts;
    }

    public Explanations explanations() {
        return explanations;
    }

    PoolConfig config() {
        return explanations.config();
    }

    /** There is one whenever a member's view has hosts. */
    public PoolPicture picture() {
        return Objects.requireNonNull(picture);
    }

    public Optional<SeenHost> hostAt(int index) {
        return index < 0 || index >= slots.length ? Optional.empty() : Optional.ofNullable(slots[index]);
    }
}
