package dev.liveset.sim.years;

import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Finding.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** Holds what a pool says and does against the truth that the {@link Site} keeps. */
final class Judge {
    /** How long the pool goes on showing these after their cause. */
    private static final Map<Problem.Code, Duration> AFTERMATHS = Map.of(
            Problem.Code.POOL_WAS_DOWN, Duration.ofMinutes(1),
            Problem.Code.VM_CRASH_RESTARTED, Duration.ofSeconds(30),
            Problem.Code.HEARTBEATS_LATE, Duration.ofSeconds(30),
            Problem.Code.STATEFILE_SLOW, Duration.ofSeconds(30));

    /** A failure has the time of its host's last sign of life. */
    private static final Duration DATED_BACK = Duration.ofSeconds(6);

    private record Due(Kind kind, String topic, Instant until, Predicate<JournalEvent> event) {}

    private final TestPool kit;
    private final Site site;
    private final Set<String> heard = new HashSet<>();
    private final List<Due> dues = new ArrayList<>();
    /** How often each guest may have booted by now. */
    private final Map<Guest, Integer> boots = new LinkedHashMap<>();

    private final Map<TestHost, Integer> fences = new HashMap<>();
    private final Map<String, Finding> findings = new LinkedHashMap<>();
    private final Set<Problem.Code> codes = new HashSet<>();
    private String episode = "the set-up";

    Judge(TestPool kit, Site site) {
        this.kit = kit;
        this.site = site;
    }

    void begin(String name) {
        episode = name;
        kit.note("EPISODE " + name);
    }

    /** Returns the first finding of each cause in each kind of episode. */
    List<Finding> findings() {
        return List.copyOf(findings.values());
    }

    /** Returns the codes that were judged. */
    Set<Problem.Code> codes() {
        return codes;
    }

    void require(boolean holds, Kind kind, Object topic, Object evidence) {
        if (!holds) {
            Finding finding = new Finding(kind, topic.toString(), episode, evidence.toString());
            if (findings.putIfAbsent(finding.cause() + episode, finding) == null) {
                kit.note("WRONG: " + finding);
            }
        }
    }

    /** Takes an event from one host's listener. */
    void onEvent(TestHost host, JournalEvent event) {
        if (host.isRunning() && !(event instanceof JournalEvent.CommandEvent)) {
            var unused = host.member().view().thenAccept(view -> compare(event, view));
        }
        if (!heard.add(event.id())) {
            return;
        }
        kit.note("journal: " + event.type() + " " + event.message());
        Past past = site.before(event.time().plus(DATED_BACK), DATED_BACK);
        require(Events.hold(event, past), Kind.FALSE_EVENT, event.type(), event.message());
        dues.removeIf(due -> !event.time().isAfter(due.until) && due.event.test(event));
        if (event.type() == JournalEvent.Type.PROBLEM_RAISED) {
            Problem problem = ((JournalEvent.ProblemEvent) event).problem();
            judge(problem, event.time(), "the journal");
            require(
                    !problem.isAlert() || Pages.isNeeded(problem, pastOf(problem, event.time())),
                    Kind.NEEDLESS_PAGE,
                    problem.code(),
                    problem.message());
        } else if (event.type() == JournalEvent.Type.PROBLEM_ENDED
                && event.message().startsWith("Resolved")) {
            Problem problem = ((JournalEvent.ProblemEvent) event).problem();
            require(Conditions.mayHaveEnded(problem, past), Kind.FALSE_EVENT, "end of " + problem.code(), event);
        } else if (event instanceof JournalEvent.VmEvent || event instanceof JournalEvent.HostEvent) {
            judgeWords(
                    event.message(), event.type() == JournalEvent.Type.VM_RESTARTED ? sinceEver(event.time()) : past);
        }
        if (event instanceof JournalEvent.HostEvent ofHost) {
            judgeCause(ofHost.cause(), event.host(), past, event.message());
        }
    }

    private void compare(JournalEvent event, PoolView view) {
        // A failure is dated back to when its host still ran.
        Instant from = event.type() == JournalEvent.Type.HOST_FAILED ? view.time() : event.time();
        if (!view.isStale() && !Events.isShown(event, view)) {
            require(
                    Events.isOvertaken(
                            event, site.between(from.isAfter(view.time()) ? view.time() : from, view.time())),
                    Kind.FALSE_EVENT,
                    event.type() + " by the view",
                    "at " + view.time() + " " + kit.host(view.observer()).name() + " got " + event + ", and shows "
                            + event.vm()
                                    .flatMap(view::vm)
                                    .map(Object::toString)
                                    .or(() -> event.host().flatMap(view::host).map(Object::toString))
                                    .orElse("nothing"));
        }
    }

    private Past sinceEver(Instant time) {
        return site.between(Instant.EPOCH, time);
    }

    void onView(PoolView view) {
        String speaker = "the view of " + kit.host(view.observer()).name();
        view.problems().forEach(problem -> judge(problem, view.time(), speaker));
        if (view.isStale()) {
            return; // It says that its VMs may be out of date.
        }
        for (VmView vm : view.vms()) {
            vm.whyNotRunning().ifPresent(why -> judge(why, view.time(), speaker));
            if (vm.state() == VmView.State.RUNNING) {
                String host = vm.host().orElseThrow().name();
                require(
                        site.between(view.time().minus(site.removal()), view.time())
                                .vm(Optional.of(vm.id()), real -> real.host().equals(host)),
                        Kind.FALSE_PROBLEM,
                        "a running VM",
                        speaker + " has " + vm);
            }
        }
    }

    /** Judges the problems that a journal has left open. */
    void onOpen(List<Problem> problems) {
        problems.forEach(problem -> judge(problem, kit.now(), "the journal still"));
    }

    private Past pastOf(Problem problem, Instant time) {
        return site.before(time, AFTERMATHS.getOrDefault(problem.code(), Duration.ZERO));
    }

    private void judge(Problem problem, Instant time, String speaker) {
        codes.add(problem.code());
        Past past = pastOf(problem, time);
        require(Conditions.hold(problem, past), Kind.FALSE_PROBLEM, problem.code(), speaker + " has " + problem);
        judgeWords(problem.message() + " " + problem.advice(), past);
        judgeCause(problem.cause(), problem.host(), past, problem.message());
    }

    private void judgeWords(String text, Past past) {
        Reasons.falseOneIn(text, past).ifPresent(topic -> require(false, Kind.FALSE_REASON, topic, text));
    }

    private void judgeCause(Optional<VerdictCode> cause, Optional<UUID> host, Past past, String text) {
        cause.ifPresent(code -> require(Reasons.hold(code, host, past), Kind.FALSE_REASON, code, text));
    }

    /** Requires such an alert within this time from now. */
    void expectPage(String topic, Duration within, Predicate<Problem> alert) {
        dues.add(new Due(
                Kind.MISSING_PAGE,
                topic,
                kit.now().plus(within),
                event -> event.type() == JournalEvent.Type.PROBLEM_RAISED
                        && ((JournalEvent.ProblemEvent) event).problem().isAlert()
                        && alert.test(((JournalEvent.ProblemEvent) event).problem())));
    }

    /** Requires such an event about this host or VM before the episode is over. */
    void expectEvent(JournalEvent.Type type, UUID subject) {
        dues.add(new Due(
                Kind.MISSING_EVENT,
                type.name(),
                Instant.MAX,
                event -> event.type() == type && event.vm().or(event::host).equals(Optional.of(subject))));
    }

    void onRuns(List<String> faults) {
        faults.forEach(fault -> require(
                false, fault.contains(" invents ") ? Kind.FALSE_EVENT : Kind.MISSING_EVENT, "of a VM's run", fault));
    }

    void allowBoot(Guest guest) {
        boots.merge(guest, 1, Integer::sum);
    }

    void allowFence(TestHost host) {
        fences.merge(host, 1, Integer::sum);
    }

    /** Call this when an episode is over, and the pool has been at rest for a while. */
    void closeEpisode() {
        dues.forEach(due -> require(false, due.kind, due.topic, "there was none in time"));
        dues.clear();
        boots.replaceAll((guest, allowed) -> {
            int real = kit.bootsOf(guest.id());
            require(real <= allowed, Kind.NEEDLESS_REBOOT, guest.kind(), guest.name() + " has booted again");
            return real;
        });
        for (TestHost host : kit.hosts()) {
            require(host.fences() <= fences.getOrDefault(host, 0), Kind.NEEDLESS_RESET, "of a host", host);
            fences.put(host, host.fences());
        }
    }
}
