package dev.liveset.daemon.page;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.HostReport;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.daemon.control.Request;
import dev.liveset.fencing.Verdict;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.member.FailoverTime;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.view.PaperViews;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.settings.ExportLines;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.VmSetting;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.sim.SimPools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A pool on paper, told by its master h1: what a page shows of it can be changed at will. */
final class FakePool implements PageSource {
    volatile PoolConfig config;
    final List<PageJson.Item> news = new ArrayList<>();
    final List<PageJson.Item> failovers = new CopyOnWriteArrayList<>();
    final List<Problem> otherProblems = new ArrayList<>();
    final List<String> commands = new CopyOnWriteArrayList<>();
    private final long all;
    private volatile long liveset;
    private volatile PoolTable table;

    FakePool(int hosts, int vms) {
        config = SimPools.fast(hosts);
        all = HostSet.firstHosts(hosts);
        liveset = all;
        List<VmRecord> records = IntStream.range(0, vms)
                .mapToObj(number -> vm(number, "vm" + (number + 1), number % hosts))
                .toList();
        table = new PoolTable(64, 1, true, 1, List.of(), records, false, PoolIntent.NONE, Attributes.NONE, List.of());
    }

    static VmRecord vm(int number, String name, int host) {
        return VmRecord.agile(new VmId(7, number), name, 2048, VmRecord.Protection.RESTART)
                .withDesired(true)
                .withAssignment(new Permit(64, number, host, 1));
    }

    /** The hosts of the liveset from now on. */
    void live(long hosts) {
        liveset = hosts;
    }

    /** The host leaves the pool for good. */
    void remove(int host) {
        List<HostConfig> hosts = new ArrayList<>(config.hosts());
        hosts.set(host, hosts.get(host).vacated());
        liveset = HostSet.without(liveset, host);
        config = config.withHosts(hosts);
    }

    void racks(String... names) {
        List<Attributes> hosts = Stream.of(names)
                .map(name -> Attributes.NONE.with(Attribute.RACK, name))
                .toList();
        table = new PoolTable(
                table.epoch(),
                table.sequence() + 1,
                true,
                1,
                List.of(),
                table.vms(),
                false,
                table.intent(),
                Attributes.NONE,
                hosts);
    }

    void vms(List<VmRecord> records) {
        write(table.haEnabled(), table.hostFailuresToTolerate(), records);
    }

    PoolTable table() {
        return table;
    }

    private void write(boolean ha, int target, List<VmRecord> records) {
        table = new PoolTable(
                table.epoch(),
                table.sequence() + 1,
                ha,
                target,
                List.of(),
                records,
                false,
                PoolIntent.NONE,
                Attributes.NONE,
                List.of());
    }

    private PoolView view() {
        PoolStatus status = new PoolStatus(
                0,
                Phase.STARTED,
                PoolState.ACTIVE,
                liveset,
                liveset,
                liveset,
                liveset,
                0,
                true,
                false,
                0,
                true,
                0,
                2,
                table,
                List.of(),
                true);
        List<HostReport> reports = IntStream.range(0, config.hostCount())
                .mapToObj(host -> HostSet.contains(liveset, host) ? 100 : 60_000)
                .map(age -> new HostReport(age, age, -1, "", all, all, all, all, true, false, false))
                .toList();
        return view(status, manifests(status, config.hostCount(), true, 16_384), reports);
    }

    /**
     * Every host of the liveset runs the VMs that are assigned to it.
     *
     * @param armed whether the first host is armed; the others always are
     */
    static List<Manifest> manifests(PoolStatus status, int hosts, boolean armed, long memoryMib) {
        List<Manifest> manifests = new ArrayList<>();
        for (int host = 0; host < hosts; host++) {
            List<Claim> claims = new ArrayList<>();
            for (VmRecord vm : status.table().vms()) {
                if (vm.assignment() != null
                        && vm.assignment().host() == host
                        && HostSet.contains(status.liveset(), host)) {
                    claims.add(new Claim(vm.vm(), vm.assignment(), ClaimState.RUNNING));
                }
            }
            boolean isArmed = armed || host > 0;
            manifests.add(new Manifest(
                    host,
                    1,
                    1,
                    0,
                    host,
                    isArmed,
                    isArmed ? 4000 : 0,
                    0,
                    memoryMib,
                    claims,
                    List.of(),
                    0,
                    false,
                    false,
                    List.of(),
                    0,
                    false,
                    false,
                    Manifest.Fitness.FIT));
        }
        return manifests;
    }

    /** Every host that is out of the liveset was removed for its silence. */
    PoolView view(PoolStatus status, List<Manifest> manifests, List<HostReport> reports) {
        return new PaperViews(
                        config,
                        () -> 60_000,
                        host -> List.of(new ToldVerdict(0, 1, new Verdict(VerdictCode.HOST_REMOVED, host, List.of()))))
                .of(status, manifests, reports, otherProblems);
    }

    @Override
    public String picture(String knownVms) {
        return new PageJson(
                        view(), config, "/srv/nfs/liveset/statefile", () -> FailoverTime.of(config), failovers, news)
                .text(knownVms);
    }

    @Override
    public String metrics() {
        return "# TYPE liveset_online gauge\nliveset_online{host=\"h1\"} 0\n# EOF\n";
    }

    @Override
    public CompletableFuture<CommandResult> order(Map<String, String> fields) {
        try {
            List<String> words = PageCommand.parse(fields);
            Request request = Request.of(words);
            String last = words.get(words.size() - 1);
            commands.add(String.join(" ", words));
            switch (request.verb()) {
                case HA_ON, HA_OFF -> write(last.equals("on"), table.hostFailuresToTolerate(), table.vms());
                case HA_SETTING -> write(table.haEnabled(), Integer.parseInt(last), table.vms());
                case VM_SET -> {
                    VmRecord values = ExportLines.readLine(words.get(2) + " memory=1 " + last + " name=x", config)
                            .vm()
                            .record(config);
                    vms(table.vms().stream()
                            .map(vm -> vm.vm().equals(values.vm())
                                    ? vm.withSettings(values, Set.of(VmSetting.PROTECTION))
                                    : vm)
                            .toList());
                }
                default -> {}
            }
            return CompletableFuture.completedFuture(CommandResult.OK);
        } catch (LivesetException e) {
            return CompletableFuture.completedFuture(CommandResult.refused(e.getMessage()));
        }
    }
}
