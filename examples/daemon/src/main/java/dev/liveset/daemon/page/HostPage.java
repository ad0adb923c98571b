package dev.liveset.daemon.page;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.PoolEvent;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.status.HostFailure;
import dev.liveset.daemon.status.NewsText;
import dev.liveset.daemon.status.StatusTimestamps;
import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.PoolNews;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.PoolListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Supplies the page and the metrics from the agent that runs in this process. */
public final class HostPage implements PageSource {
    /** A view reads the statefile, so all clients share one for this long. */
    private static final long FRESH_NANOS = 400_000_000;

    /** A view that took long to render is kept this many times as long. */
    private static final int IDLE_FACTOR = 5;

    private final Member member;
    private final PoolConfig pool;
    private final String statefile;
    private final Supplier<LivesetHost> host;
    private final StatusTimestamps timestamps;
    private final RecentEvents news;
    private final Function<List<String>, Reply> commands;
    private PageJson last;
    private long dueNanos;

    /** @param statefile its location, as an operator would write it */
    public HostPage(
            Member member,
            PoolConfig pool,
            String statefile,
            Supplier<LivesetHost> host,
            StatusTimestamps timestamps,
            Function<List<String>, Reply> commands) {
        this.commands = commands;
        this.member = member;
        this.pool = pool;
        this.statefile = statefile;
        this.host = host;
        this.timestamps = timestamps;
        news = new RecentEvents(pool);
    }

    /** Returns a listener that records the events for the page and then passes them on. */
    public PoolListener before(PoolListener next) {
        return new PoolListener() {
            @Override
            public void onEvent(PoolEvent event) {
                news.take(event);
                next.onEvent(event);
            }

            @Override
            public void onNews(PoolNews told) {
                if (!(told instanceof PoolNews.HostFenced)) { // The page lists host failures from the verdicts.
                    news.take(new PoolEvent.Warning(NewsText.of(told, pool)));
                }
                next.onNews(told);
            }
        };
    }

    /** Returns the page's JSON for a pool in which no host answers. */
    public static String nobody(PoolConfig pool, String sentence) {
        return PageJson.empty(pool, sentence);
    }

    @Override
    public synchronized String picture(String knownVms) {
        if (last == null || System.nanoTime() - dueNanos >= 0) {
            PoolView view = member.view().join();
            long begun = System.nanoTime();
            PageSurvey past = PageSurvey.of(timestamps.history(), failures(), news.latest());
            last = new PageJson(view, pool, statefile, past.failovers(), past.events());
            dueNanos = begun + Math.max(FRESH_NANOS, IDLE_FACTOR * (System.nanoTime() - begun));
        }
        return last.text(knownVms);
    }

    private List<HostFailure> failures() {
        LivesetHost agent = host.get();
        return pool.hosts().stream()
                .filter(one -> agent != null && !one.isVacant())
                .flatMap(one -> HostFailure.in(one.name(), agent.why(one.id())).stream())
                .toList();
    }

    @Override
    public String metrics() {
        return member.metrics().join();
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
