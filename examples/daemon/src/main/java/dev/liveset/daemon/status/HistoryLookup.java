package dev.liveset.daemon.status;

import dev.liveset.LivesetException;
import dev.liveset.NearestWord;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.daemon.support.Names;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.ToldOfVm;
import dev.liveset.runtime.ToldVerdict;
import java.util.ArrayList;
import java.util.List;

/** Collects what {@code liveset why} shows for a host or a VM. */
public final class HistoryLookup {
    private final PoolConfig pool;
    private final LivesetHost agent;
    private final PoolPicture picture;
    private final PoolView view;
    private final StatusTimestamps timestamps;

    public HistoryLookup(LivesetHost agent, PoolPicture picture, PoolView view, StatusTimestamps timestamps) {
        this.view = view;
        this.pool = picture.pool();
        this.agent = agent;
        this.picture = picture;
        this.timestamps = timestamps;
    }

    /** Throws {@link LivesetException} when no host or VM has this name or id. */
    public History about(String name) {
        VmRecord vm = Names.findVm(name, view)
                .map(named -> picture.table().find(VmId.of(named.id())))
                .orElse(null);
        for (int host : picture.hosts()) {
            if (Names.isNamed(pool.host(host), name)) {
                return of(host, vm == null ? "" : "\nFor the VM of the same name: liveset why " + vm.vm());
            }
        }
        if (vm != null) {
            return of(picture.vm(vm));
        }
        List<String> names = new ArrayList<>(pool.names(pool.allHosts()));
        picture.table().vms().forEach(known -> names.add(known.name()));
        throw new LivesetException(
                LivesetException.Code.INVALID_CONFIG,
                "There is no host or VM '" + name + "'. "
                        + NearestWord.of(name, names)
                                .map(near -> "Did you mean " + near + "?")
                                .orElse("See 'liveset host list' and 'liveset vm list'."));
    }

    private History of(int host, String more) {
        String name = picture.name(host);
        String state = picture.stateWord(host);
        StringBuilder now = new StringBuilder(name + (state.equals("maintenance") ? " is in " : " is ") + state + ".");
        for (Problem problem : view.problems()) {
            if (problem.subject().equals(name) && problem.vm().isEmpty()) {
                now.append("\n" + ProblemText.headline(problem) + "\n" + ProblemText.toDo(problem, view));
            }
        }
        History history = new History(now + more);
        List<ToldVerdict> verdicts = agent.why(pool.idOf(host));
        PoolHistory past = timestamps.history();
        for (HostFailure failure : HostFailure.in(name, verdicts)) {
            String placements =
                    past.failover(failure).map(entry -> " " + entry.detail()).orElse("");
            history.event(failure.atMillis(), past.withFailover(failure.withoutTime(), failure) + placements);
        }
        past.about(PoolHistory.Kind.HOST, name).forEach(entry -> history.event(entry.atMillis(), entry.sentence()));
        boolean followsElection = false;
        for (ToldVerdict told : verdicts) {
            // Each change of the pool brings several elections in a row, which would bury the rest.
            boolean isElection = told.verdict().code() == VerdictCode.MASTER_CHANGED;
            if (!isElection || !followsElection) {
                history.verdict(
                        told.wallClockMillis(),
                        told.verdict().code().name(),
                        told.verdict().words() + " (reported by " + picture.name(told.toldBy()) + ")");
            }
            followsElection = isElection;
        }
        return history;
    }

    @SuppressWarnings("deprecation")
    private History of(PoolPicture.Vm vm) {
        Problem why =
                view.vm(vm.record().vm().uuid()).flatMap(VmView::whyNotRunning).orElse(null);
        String where = vm.state() == PoolPicture.VmState.MOVES ? " from " : " on ";
        History history = new History(
                why == null
                        ? vm.record().name() + " is " + picture.stateWord(vm) + where + picture.name(vm.host()) + "."
                        : why.message() + "\n" + ProblemText.toDo(why, view));
        timestamps
                .history()
                .about(PoolHistory.Kind.VM, vm.record().vm().toString())
                .forEach(entry -> history.event(entry.atMillis(), entry.sentence()));
        for (ToldOfVm told : agent.why(vm.record().vm())) {
            history.event(told.wallClockMillis(), NewsText.inPlainWords(told.sentence()));
        }
        return history;
    }
}
