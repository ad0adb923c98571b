package dev.liveset.daemon.commands;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.Command;
import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.compat.LegacyStartList;
import dev.liveset.daemon.compat.OlderHosts;
import dev.liveset.daemon.control.Redirect;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.status.History;
import dev.liveset.daemon.status.HistoryLookup;
import dev.liveset.daemon.status.NewsText;
import dev.liveset.daemon.status.Placements;
import dev.liveset.daemon.status.ProblemText;
import dev.liveset.daemon.status.StatefileReader;
import dev.liveset.daemon.status.StatusFormatter;
import dev.liveset.daemon.status.StatusTimestamps;
import dev.liveset.daemon.support.Backoff;
import dev.liveset.daemon.support.JsonText;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.failover.RackTolerance;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.PoolPicture;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmList;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.PoolOrders;
import dev.liveset.runtime.VmOrder;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Dispatches the requests that arrive on the control socket. */
public final class ControlHandler {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);
    private static final Duration MOVE_LIMIT = Duration.ofMinutes(30);
    private static final long LOOK_FOR_PLACE_SECONDS = 5;
    private static final long HOST_ON_SECONDS = 60;
    private static final Set<Problem.Code> NO_PLACE =
            EnumSet.range(Problem.Code.VM_NO_ROOM, Problem.Code.VM_NEEDS_ABSENT_HOST);
    private static final long NEXT_AGENT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final PoolConfig pool;
    private final int self;
    private final Supplier<LivesetHost> host;
    private final Supplier<String> joinFailure;
    private final StatefileReader disk;
    private final StatusTimestamps timestamps;
    private final CommandParser parser;
    private final Member member;
    private final LegacyStartList pendingStarts;
    private final Handover handover;

    /**
     * @param host supplies the current host; null before the first start
     * @param joinFailure why the last attempt to join failed; empty when none did
     */
    public ControlHandler(
            PoolConfig pool,
            int self,
            Supplier<LivesetHost> host,
            Supplier<String> joinFailure,
            StatefileReader disk,
            StatusTimestamps timestamps,
            CommandParser parser,
            Member member,
            LegacyStartList pendingStarts) {
        this.pool = pool;
        this.self = self;
        this.host = host;
        this.joinFailure = joinFailure;
        this.disk = disk;
        this.timestamps = timestamps;
        this.parser = parser;
        this.member = member;
        this.pendingStarts = pendingStarts;
        handover = new Handover(pool);
    }

    /** Whether the host is out of the pool on purpose. */
    public static boolean staysOut(Member member) {
        MemberState state = member.state();
        return state == MemberState.IN_MAINTENANCE || state == MemberState.OUT_UNTIL_REBOOT;
    }

    /** Runs on the connection's own thread, so it may wait for the pool. */
    public Reply answer(Request request) {
        if (request.verb().isBlank()) {
            return new Reply(2, "The request is empty.");
        }
        try {
            return dispatch(request);
        } catch (LivesetException e) {
            return request.formatted(new Reply(2, request.json() ? e.getMessage() : PlainText.of(e.getMessage())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return request.formatted(Reply.refused("The host is shutting down."));
        }
    }

    private Reply dispatch(Request request) throws InterruptedException {
        List<String> words = request.words();
        String verb = request.verb();
        boolean json = request.json();

        if (verb.equals("host on")) {
            return request.formatted(on(target(words)));
        } else if (verb.equals("host staying-out")) {
            return staysOut(member) ? Reply.done("yes") : Reply.refused("no");
        } else if (verb.equals("host here")) {
            refuseOther(target(words));
            return Reply.done(name());
        } else if (verb.equals("host other")) {
            int named = parser.host(words.get(words.size() - 1));
            return Reply.done(named == self ? "" : pool.host(named).name());
        }
        if (verb.equals("host process")) {
            return Reply.done(Long.toString(ProcessHandle.current().pid()));
        } else if (List.of("host " + Handover.CHECK, "host " + Handover.READY, "host " + Handover.NOW)
                .contains(verb)) {
            return handover.answer(words, member);
        }
        await(() -> member.state() != MemberState.ONLINE
                || isIn(member.host()) && (member.status().isPresent() || !needsVms(verb)));
        LivesetHost current = host.get() == null ? null : member.host();
        if (!isIn(current)) {
            boolean confirms = words.get(0).startsWith("confirm-") && !staysOut(member);
            return confirms ? request.formatted(confirmWhileStarting(words)) : answerWhileOut(request);
        }
        if (needsVms(verb) && member.status().isEmpty()) {
            return request.formatted(
                    Reply.refused(name() + " has not read the pool's VMs yet, because the pool has no master or no"
                            + " statefile. Try again, or use another host."));
        }
        PoolStatus status = current.status();
        return switch (verb) {
            case "status" -> status(request);
            case "vm list" ->
                Reply.done(json ? answers().vmsJson() : answers().vms().stripTrailing());
            case "host list" ->
                Reply.done(json ? answers().hostsJson() : answers().hosts().stripTrailing());
            case "ha timings", "ha policy", "ha disk" -> Reply.done(StatusFormatter.settings(pool, json));
            case "ha max" -> Reply.done(max(json));
            case "rebalance", "rebalance moves" -> RebalanceReply.to(request, picture(current));
            case "pool get" -> get(words);
            case "pool off" ->
                request.formatted(new PoolSwitch(member, current, pendingStarts).off(() -> picture(current)));
            case "pool waiting" -> Reply.done(Integer.toString(waiting(newestTable(status))));
            case "pool on" -> request.formatted(new PoolSwitch(member, current, pendingStarts).on(newestTable(status)));
            case "why", "why-all" -> {
                History story = new HistoryLookup(
                                current, picture(current), member.view().join(), timestamps)
                        .about(words.size() == 2 ? words.get(1) : "");
                yield Reply.done(json ? story.json() : story.text(verb.equals("why-all"), request.verbose()));
            }
            case "host off" -> request.formatted(HostDeparture.answer(words, member, picture(current), target(words)));
            case "host name" -> Reply.done(name());
            case "host names" -> Reply.done(String.join("\n", pool.names(pool.allHosts())));
            case "host may-restart" -> mayRestart(parser.host(words.get(words.size() - 1)));
            case "vm id" -> Reply.done(named(words, status).vm().toString());
            case "vm release" -> release(named(words, status), json);
            case "vm export" -> {
                String list = VmList.write(status.table(), pool);
                yield Reply.done(json ? JsonText.of(Map.of("list", list)) : list.stripTrailing());
            }
            case "vm import-list" -> importList(words, current);
            // Clients of older releases send a list line by line.
            case "vm check" ->
                Reply.done(
                        settings(words).isPresent()
                                ? ""
                                : PlainText.of(entry(words).vm().name()));
            case "vm import" -> request.formatted(importVm(words, current));
            default -> submitCommand(words, current, json, request.waits());
        };
    }

    private Reply mayRestart(int target) {
        return Replies.to(
                member.restartRisks(pool.idOf(target).uuid()),
                risks -> risks.isEmpty()
                        ? Reply.done(pool.host(target).name() + " may be restarted.")
                        : Reply.refused(risks.stream()
                                .map(risk -> PlainText.of(risk.sentence())
                                        + (risk.isLackOfRoom() ? " --anyway skips this check." : ""))
                                .collect(Collectors.joining("\n"))));
    }

    private static boolean needsVms(String verb) {
        return verb.startsWith("vm ")
                || List.of("pool get", "ha max", "host may-restart").contains(verb);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long begun = System.nanoTime();
        Backoff backoff = new Backoff();
        while (!condition.getAsBoolean() && System.nanoTime() - begun < NEXT_AGENT_NANOS) {
            backoff.pause();
        }
    }

    private static VmRecord named(List<String> words, PoolStatus status) {
        return CommandParser.known(words.size() > 2 ? words.get(2) : "", status.table());
    }

    private Reply release(VmRecord vm, boolean json) throws InterruptedException {
        CommandResult result = member.orders().release(vm.vm()).join();
        await(() -> result.status() != Status.DONE
                || member.status().map(now -> now.table().find(vm.vm()) == null).orElse(true));
        return reply(
                result, result.status() == Status.DONE ? vm.name() + " has left the pool." : NewsText.of(result), json);
    }

    private String name() {
        return pool.host(self).name();
    }

    /**
     * Submits {@code confirm-dead} while the host is still starting, because the pool may be unable to form without it.
     * Waits for the next agent if none is running.
     */
    private Reply confirmWhileStarting(List<String> words) throws InterruptedException {
        Command command = parser.parse(words.toArray(String[]::new), PoolTable.EMPTY);
        long begun = System.nanoTime();
        Backoff backoff = new Backoff();
        while (System.nanoTime() - begun < NEXT_AGENT_NANOS) {
            LivesetHost current = host.get();
            if (current != null && current.status() != null && !current.ended().isDone()) {
                CommandResult result = current.submit(command).join();
                if (result.status() == Status.DONE) {
                    return Reply.done(PlainText.of(words.get(1)) + " is confirmed dead. " + name()
                            + " will form the pool without it, after waiting for the other hosts.");
                } else if (!current.ended().isDone()) {
                    return Reply.refused(PlainText.of(NewsText.of(result)));
                }
            }
            backoff.pause();
        }
        return Reply.refused(
                name() + " cannot start, so it cannot accept the confirmation. " + PlainText.of(joinFailure.get()));
    }

    static boolean isIn(LivesetHost current) {
        PoolStatus status = current == null ? null : current.status();
        return status != null && status.online() && !current.ended().isDone();
    }

    private PoolTable newestTable(PoolStatus status) {
        return disk.newestTable().orElse(status.table());
    }

    /** How many VMs {@code pool on} would start; at least one while the pool is off. */
    private int waiting(PoolTable table) {
        return Math.max(
                pendingStarts.waiting() + PoolSwitch.waiting(table),
                table.intent().poolOff() ? 1 : 0);
    }

    private Reply on(int target) {
        String name = pool.host(target).name();
        String joins = name + " is rejoining the pool; 'liveset status' shows when it is online.";
        LivesetHost current = host.get();
        if (target == self) {
            return Replies.to(
                    member.rejoin()
                            .thenApply(done -> joins)
                            .completeOnTimeout(
                                    joins + " Keep it running until then, or it stays in maintenance.",
                                    HOST_ON_SECONDS,
                                    TimeUnit.SECONDS),
                    Reply::done);
        }
        if (!isIn(current)) {
            refuseOther(target);
        }
        String redirect = OlderHosts.redirect(picture(current), target);
        CommandResult result = member.submit(PoolCommand.hostOn(target)).join();
        return result.status() == Status.DONE
                ? Reply.done(joins + redirect)
                : Reply.refused(PlainText.of(NewsText.of(result)) + redirect);
    }

    /** Answers a request while this host is not in the pool. */
    private Reply answerWhileOut(Request request) {
        String reason = staysOut(member)
                ? member.state() == MemberState.IN_MAINTENANCE
                        ? "It is in maintenance. To bring it back: liveset host on"
                        : "It has left for a reboot, and rejoins afterwards. To rejoin now: liveset host on"
                : joinFailure.get().isEmpty()
                        ? "It is starting, and joins when it finds the other hosts."
                        : "Its last attempt to join failed: " + NewsText.inPlainWords(joinFailure.get())
                                + " It keeps trying.";
        if (request.verb().equals("host off")) {
            refuseOther(target(request.words()));
            boolean forReboot = request.words().contains("reboot");
            // A process that has only just started may be taking over a host that is in the pool.
            boolean isOut = staysOut(member) || !joinFailure.get().isEmpty();
            return request.formatted(Replies.to(
                    forReboot ? member.leaveForReboot() : member.enterMaintenance(),
                    down -> isOut
                            ? Reply.done(name() + " is already offline, and will not rejoin.")
                            : HostDeparture.left(
                                    name(),
                                    forReboot,
                                    TextTable.few(
                                            down.stream().map(Object::toString).toList()))));
        }
        if (request.json()) {
            Map<String, Object> out = new LinkedHashMap<>();
            out.put("pool", pool.name());
            out.put("online", false);
            out.put("reason", reason);
            return Reply.refused(JsonText.of(out));
        }
        return Reply.refused(name() + " is not online in pool " + pool.name() + ". " + PlainText.of(reason));
    }

    private PoolPicture picture() {
        return picture(host.get());
    }

    /** A waiting command keeps using the agent that accepted it, because a newer agent may have no status yet. */
    private PoolPicture picture(LivesetHost agent) {
        return new PoolPicture(pool, agent.status(), disk.manifests());
    }

    private StatusFormatter answers() {
        return new StatusFormatter(member.view().join());
    }

    private Reply status(Request request) {
        return Reply.done(
                request.json()
                        ? answers().statusJson()
                        : answers().status(request.verbose()).stripTrailing());
    }

    private String max(boolean json) {
        PoolPicture picture = picture();
        int tolerates = picture.tolerates();
        Placements placements = new Placements(picture);
        Optional<RackTolerance> racks = Optional.of(placements.racks())
                .filter(found -> picture.hasDisk() && !found.racks().isEmpty());
        if (json) {
            Map<String, Object> out = new LinkedHashMap<>();
            out.put("ha_plan_exists_for", tolerates < 0 ? null : tolerates);
            racks.ifPresent(found -> out.put("tolerates_rack", found.survives()));
            return JsonText.of(out);
        }
        if (tolerates >= 0) {
            return "The pool can tolerate " + TextTable.count(tolerates, "host failure") + " now."
                    + racks.map(found -> "\n" + PlainText.of(placements.sentence(found)))
                            .orElse("");
        }
        return picture.hasDisk()
                ? "The pool cannot tolerate any host failure: some VMs do not fit even now. To list them:"
                        + " liveset status"
                : "Unknown: the statefile is not responding.";
    }

    /** The bare value of a pool parameter, for scripts. Parameters have XenServer's names. */
    private Reply get(List<String> words) {
        PoolPicture picture = picture();
        PoolTable table = picture.table();
        String name = words.size() == 3 ? words.get(2) : "";
        return switch (name) {
            case "name-label" -> Reply.done(pool.name());
            case "uuid" -> Reply.done(pool.generation().toString());
            case "master" ->
                Reply.done(
                        picture.status().master() < 0
                                ? ""
                                : pool.host(picture.status().master()).id().toString());
            case "ha-enabled" -> Reply.done(Boolean.toString(table.haEnabled()));
            case "ha-host-failures-to-tolerate" -> Reply.done(Integer.toString(table.hostFailuresToTolerate()));
            case "ha-plan-exists-for" -> Reply.done(Integer.toString(Math.max(0, picture.tolerates())));
            case "ha-overcommitted" ->
                Reply.done(Boolean.toString(table.haEnabled() && picture.tolerates() < table.hostFailuresToTolerate()));
            default ->
                new Reply(
                        2,
                        "There is no pool parameter '" + PlainText.of(name)
                                + "'. The parameters are name-label, uuid, master, ha-enabled, ha-host-failures-to-tolerate,"
                                + " ha-plan-exists-for and ha-overcommitted.");
        };
    }

    /** Returns the host that the request names, or this host if it names none. */
    private int target(List<String> words) {
        return words.stream()
                .filter(word -> word.startsWith("host="))
                .mapToInt(word -> parser.host(word.substring("host=".length())))
                .findFirst()
                .orElse(self);
    }

    /** Refuses a command for another host that cannot go through the pool. */
    private void refuseOther(int named) {
        if (named != self) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "This is host " + name() + (isIn(host.get()) ? "" : ", which is offline") + ". Run the command on "
                            + pool.host(named).name() + Redirect.MARKER);
        }
    }

    /** Parses the words after the verb as one line of a VM list. */
    private VmList.Entry entry(List<String> words) {
        return VmList.readLine(String.join(" ", words.subList(2, words.size())).strip(), pool);
    }

    /** Returns the command for a line of a VM list that holds the settings of a host or of the pool. */
    private Optional<PoolCommand> settings(List<String> words) {
        return VmList.readSettings(String.join(" ", words.subList(2, words.size())), pool);
    }

    /** The words after the verb are the name of the file and its lines. */
    private Reply importList(List<String> words, LivesetHost current) throws InterruptedException {
        if (words.size() < 3) {
            return new Reply(2, "Usage: vm import FILE");
        }
        PoolTable before = newestTable(current.status());
        Reply reply = VmImport.run(
                words.get(2),
                words.subList(3, words.size()),
                pool,
                before,
                disk.maxVms().orElse(Integer.MAX_VALUE), // The master enforces the limit too.
                command -> current.submit(new Command.ForPool(command)));
        long written = newestTable(current.status()).sequence();
        await(() ->
                member.status().map(now -> now.table().sequence() >= written).orElse(true));
        return reply;
    }

    private Reply importVm(List<String> words, LivesetHost current) {
        Optional<PoolCommand> settings = settings(words);
        if (settings.isPresent()) {
            CommandResult set =
                    current.submit(new Command.ForPool(settings.get())).join();
            return reply(set, set.sentence(), false);
        }
        VmList.Entry entry = entry(words);
        CommandResult result = current.orders().define(entry.vm()).join();
        if (result.status() == Status.DONE && entry.toRun()) {
            result = current.orders().start(entry.vm().vm()).written().join();
        }
        String name = entry.vm().name();
        return result.status() == Status.DONE
                ? Reply.done(PlainText.of(name)
                        + (entry.toRun() ? " was added to the pool and will start." : " was added to the pool."))
                : Reply.refused(PlainText.of(name + ": " + NewsText.of(result)));
    }

    /** Submits a command for a VM, and returns a handle for awaiting its completion. */
    private VmOrder awaitable(Command command) {
        PoolOrders vms = member.orders();
        PoolCommand order = command instanceof Command.ForPool forPool ? forPool.command() : null;
        if (order instanceof PoolCommand.StartVm start) {
            return start.preferredHost() < 0
                    ? vms.start(start.vm())
                    : vms.start(start.vm(), pool.idOf(start.preferredHost()));
        } else if (order instanceof PoolCommand.ShutdownVm stop) {
            return vms.stop(stop.vm());
        } else if (order instanceof PoolCommand.MoveVm move) {
            return vms.move(move.vm(), pool.idOf(move.toHost()));
        }
        throw new LivesetException(
                LivesetException.Code.INVALID_CONFIG, "--wait works only with vm start, vm stop and vm migrate.");
    }

    private Reply awaited(List<String> words, LivesetHost current, Command command, boolean json)
            throws InterruptedException {
        boolean moves = words.get(1).startsWith("m");
        VmOrder order = awaitable(command);
        Duration shutdown = named(words, current.status())
                .attributes()
                .time(Attribute.SHUTDOWN_TIMEOUT)
                .orElse(Duration.ZERO);
        CompletableFuture<CommandResult> end = order.done(shutdown.plus(moves ? MOVE_LIMIT : START_LIMIT));
        CommandResult result = null;
        while (result == null) {
            try {
                result = end.get(LOOK_FOR_PLACE_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                result = words.get(1).equals("start") ? withoutPlace(named(words, current.status())) : null;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        VmRecord vm = CommandParser.known(
                words.get(2), member.status().orElse(current.status()).table());
        String where = vm.assignment() == null
                ? ""
                : " on " + member.config().host(vm.assignment().host()).name();
        String done = words.get(1).equals("stop")
                ? (" is stopped. " + result.sentence()).stripTrailing()
                : " is running" + where + ".";
        return reply(result, result.status() == Status.DONE ? vm.name() + done : NewsText.of(result), json);
    }

    /**
     * Returns the reply for a VM that should run but fits on no host; null for any other VM. The start command stays in
     * effect.
     */
    private CommandResult withoutPlace(VmRecord vm) {
        PoolView view = member.view().join();
        return view.vm(vm.vm().uuid())
                .flatMap(VmView::whyNotRunning)
                .filter(why -> NO_PLACE.contains(why.code()))
                .map(why -> CommandResult.refused(
                        why.message() + " It will start as soon as it can. " + ProblemText.toDo(why, view)))
                .orElse(null);
    }

    private Reply submitCommand(List<String> words, LivesetHost current, boolean json, boolean wait)
            throws InterruptedException {
        PoolTable before = current.status().table();
        Command command = parser.parse(words.toArray(String[]::new), before);
        if (!(command instanceof Command.ForPool forPool)) {
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG, "To take this host out of the pool: liveset host off");
        }
        VmRecord defined = forPool.command() instanceof PoolCommand.DefineVm define ? define.vm() : null;
        if (words.get(1).equals("add") && defined != null) {
            CommandParser.requireNew(defined, before);
        }
        if (forPool.command() instanceof PoolCommand.ShutdownVm stop) {
            pendingStarts.leaveDown(stop.vm());
        }
        if (wait) {
            return awaited(words, current, command, json);
        }
        PoolCommand order = words.get(1).equals("set") && forPool.command() instanceof PoolCommand.DefineVm edit
                ? OlderHosts.edit(picture(current), edit)
                : forPool.command();
        CommandResult result = member.submit(order).join();
        return reply(
                result,
                result.status() == Status.DONE ? Confirmations.of(words, before, defined, pool) : NewsText.of(result),
                json);
    }

    private static Reply reply(CommandResult result, String sentence, boolean json) {
        String text =
                json ? JsonText.of(Map.of("status", result.status(), "sentence", sentence)) : PlainText.of(sentence);
        return new Reply(result.status() == Status.DONE ? 0 : 1, text);
    }
}
