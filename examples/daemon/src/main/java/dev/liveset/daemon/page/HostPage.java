package dev.liveset.daemon.page;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.Command;
import dev.liveset.agent.PoolEvent;
import dev.liveset.agent.PoolStatus;
import dev.liveset.daemon.status.HostFailure;
import dev.liveset.daemon.status.NewsText;
import dev.liveset.daemon.status.StatefileReader;
import dev.liveset.daemon.status.StatusTimestamps;
import dev.liveset.daemon.status.Trouble;
import dev.liveset.daemon.status.Troubles;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.PoolNews;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.PoolListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Supplies the page and the metrics from the agent that runs in this process. */
public final class HostPage implements PageSource {
    /** The agent is queried at most five times a second, however many clients there are. */
    private static final long FRESH_NANOS = 200_000_000;

    private static final long STATEFILE_MILLIS = 300;

    /** Troubles are refreshed less often: finding them reads the statefile and may run the planner for many VMs. */
    private static final long TROUBLES_FRESH_NANOS = 1_000_000_000;

    /** While the statefile is merely slow, the page keeps the manifests that it has for this long. */
    private static final long MANIFESTS_LAST_NANOS = 5_000_000_000L;

    /** After a slow search for troubles, the next one waits this many times as long as it took. */
    private static final int IDLE_FACTOR = 10;

    private static final String NOT_THERE = "This host is offline. For the reason, run this on it: liveset status";

    private record Rendered(long atNanos, String picture, String version) {}

    private final PoolConfig pool;
    private final HostId self;
    private final Supplier<LivesetHost> host;
    private final StatefileReader disk;
    private final StatusTimestamps timestamps;
    private final RecentEvents news;
    private Rendered last = new Rendered(System.nanoTime() - FRESH_NANOS, "", "");
    private String vms = "[]";
    private String vmsVersion = "";
    private PageSurvey survey;
    private List<Manifest> manifests = List.of();
    private long manifestsNanos;
    private long troublesDueNanos = System.nanoTime();

    /** @param host the agent of the moment, null before the first */
    public HostPage(
            PoolConfig pool,
            HostId self,
            Supplier<LivesetHost> host,
            StatefileReader disk,
            StatusTimestamps timestamps) {
        this.pool = pool;
        this.self = self;
        this.host = host;
        this.disk = disk;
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
        return PageJson.empty(pool, sentence, List.of());
    }

    @Override
    public synchronized String picture(String knownVms) {
        if (System.nanoTime() - last.atNanos >= FRESH_NANOS) {
            LivesetHost agent = runningAgent();
            if (agent == null) {
                return PageJson.empty(pool, NOT_THERE, news.latest());
            }
            PoolPicture picture = refresh(agent);
            String version = survey.version();
            if (!version.equals(vmsVersion)) {
                vms = PageJson.vms(survey);
                vmsVersion = version;
            }
            last = new Rendered(System.nanoTime(), PageJson.of(picture, survey, disk.location()), version);
        }
        return last.picture + (last.version.equals(knownVms) ? "}" : ",\"vms\":" + vms + "}");
    }

    /** Takes a new picture, and searches it for troubles if that is due. */
    private PoolPicture refresh(LivesetHost agent) {
        long begun = System.nanoTime();
        if (survey != null && begun - troublesDueNanos < 0) {
            return PoolPicture.of(pool, agent, List.of());
        }
        boolean hasAccess = agent.status().statefileAccess();
        List<Manifest> read = hasAccess ? disk.manifests(STATEFILE_MILLIS) : List.of();
        if (!read.isEmpty() || !hasAccess || begun - manifestsNanos > MANIFESTS_LAST_NANOS) {
            manifests = read;
            manifestsNanos = begun;
        }
        PoolPicture picture = PoolPicture.of(pool, agent, manifests);
        List<HostFailure> failures = picture.hosts().stream()
                .flatMap(one -> HostFailure.in(picture.name(one), agent.why(pool.idOf(one))).stream())
                .toList();
        // A host that is not online has no current view of the others.
        List<Trouble> troubles = picture.status().online()
                ? Troubles.all(picture, timestamps, agent, System.currentTimeMillis())
                : List.of(new Trouble(
                        "offline",
                        "",
                        0,
                        picture.name(picture.status().host()) + " is not online, so this page may be out of date.",
                        "Open the page of another host. For the reason, run this here: liveset status"));
        survey = PageSurvey.of(picture, troubles, timestamps.history(), failures, news.latest());
        troublesDueNanos = begun + Math.max(TROUBLES_FRESH_NANOS, IDLE_FACTOR * (System.nanoTime() - begun));
        return picture;
    }

    /** Returns null if no agent is running. */
    private LivesetHost runningAgent() {
        LivesetHost agent = host.get();
        return agent == null || agent.status() == null || agent.ended().isDone() ? null : agent;
    }

    @Override
    public String metrics() {
        LivesetHost agent = runningAgent();
        return agent == null
                ? HostMetrics.none(pool, pool.host(pool.indexOf(self)).name())
                : HostMetrics.of(PoolPicture.of(pool, agent, List.of()), agent.figures("metrics"), agent.times());
    }

    @Override
    public CompletableFuture<CommandResult> order(Map<String, String> fields) {
        LivesetHost current = host.get();
        PoolStatus status = current == null ? null : current.status();
        if (status == null) {
            return CompletableFuture.completedFuture(CommandResult.refused(NOT_THERE));
        }
        try {
            return current.submit(new Command.ForPool(PageCommand.parse(fields, status.table(), pool)));
        } catch (LivesetException e) {
            return CompletableFuture.completedFuture(CommandResult.refused(e.getMessage()));
        }
    }
}
