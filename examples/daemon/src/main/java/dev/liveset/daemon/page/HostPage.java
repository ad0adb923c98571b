package dev.liveset.daemon.page;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.control.Reply;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Supplies the page and the metrics from a member. */
public final class HostPage implements PageSource {
    /** A view reads the statefile, so all clients share one for this long. */
    private static final long FRESH_NANOS = 400_000_000;

    /** A view that took long to render is kept this many times as long. */
    private static final int IDLE_FACTOR = 5;

    private static final int FAILOVERS = 3;
    private static final int EVENTS = 50;

    private final Supplier<Member> members;
    private final PoolFile file;
    private final Function<List<String>, Reply> commands;
    private PageJson last;
    private long dueNanos;

    /** @param members returns the member, and may wait for its start */
    public HostPage(Supplier<Member> members, PoolFile file, Function<List<String>, Reply> commands) {

        this.commands = commands;
        this.members = members;
        this.file = file;
    }

    /** Returns the page's JSON for a pool in which no host answers. */
    public static String nobody(PoolConfig pool, String sentence) {
        return PageJson.empty(pool, sentence);
    }

    @Override
    public synchronized String picture(String knownVms) {
        if (last == null || System.nanoTime() - dueNanos >= 0) {
            Member source = members.get();
            PoolView view = source.view().join();
            PoolConfig pool = configOf(source);
            String statefile = StatefileDisk.words(file.with(pool).statefile());
            long begun = System.nanoTime();
            last = new PageJson(view, pool, statefile, source::failoverTime, failovers(source), events(source));
            dueNanos = begun + Math.max(FRESH_NANOS, IDLE_FACTOR * (System.nanoTime() - begun));
        }
        return last.text(knownVms);
    }

    private PoolConfig configOf(Member source) {
        boolean hasFoundPool = !source.hosts().isEmpty();
        return hasFoundPool ? source.config() : file.pool();
    }

    private static List<PageJson.Item> failovers(Member source) {
        return newest(
                FAILOVERS,
                source.journal().failovers().stream()
                        .map(one ->
                                item(one.failure(), one.failure().message() + " " + one.summary(), one.placements())));
    }

    /** Problems have their own list. */
    private static List<PageJson.Item> events(Member source) {
        Map<Boolean, List<PageJson.Item>> byVm = source.journal().history().stream()
                .filter(event -> !(event instanceof JournalEvent.ProblemEvent))
                .collect(Collectors.partitioningBy(
                        event -> event.vm().isPresent(),
                        Collectors.mapping(event -> item(event, event.message(), ""), Collectors.toList())));
        // A failover of many VMs must not push everything else off the page.
        return newest(
                EVENTS, Stream.concat(byVm.get(false).stream(), newest(EVENTS / 2, byVm.get(true).stream()).stream()));
    }

    private static PageJson.Item item(JournalEvent event, String sentence, String detail) {
        return new PageJson.Item(event.time().toEpochMilli(), sentence, detail);
    }

    private static List<PageJson.Item> newest(int count, Stream<PageJson.Item> items) {
        return items.sorted(Comparator.comparingLong(PageJson.Item::atMillis).reversed())
                .limit(count)
                .toList();
    }

    @Override
    public String metrics() {
        return members.get().metrics().join();
    }

    @Override
    public CompletableFuture<CommandResult> order(Map<String, String> fields) {
        try {
            List<String> words = PageCommand.parse(fields);
            return CompletableFuture.supplyAsync(
                    () -> commands.apply(words).result(), task -> new Thread(task, "page-command").start());
        } catch (LivesetException e) {
            return CompletableFuture.completedFuture(CommandResult.refused(e.getMessage()));
        }
    }
}
