package dev.liveset.member.view;

import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.answers.Refusal;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.supervisor.PoolEditor;
import dev.liveset.member.supervisor.Supervisor;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.member.support.SharedCalls;
import dev.liveset.member.support.Tasks;
import dev.liveset.runtime.host.HostRuntime;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The pool as a member knows it now, whichever agent is running. {@link Member} documents the methods that it shares. */
public final class CurrentPool {
    /** The view of a large pool takes megabytes. */
    private static final int MOST_VIEWS_AT_ONCE = 4;

    private final MemberSettings settings;
    private final Supervisor supervisor;
    private final SharedCalls<SeenPool> views;
    private final Tasks tasks;

    public CurrentPool(MemberSettings settings, Supervisor supervisor, Views views, Tasks tasks) {
        this.settings = settings;
        this.supervisor = supervisor;
        this.views = new SharedCalls<>(tasks, MOST_VIEWS_AT_ONCE, views::take);
        this.tasks = tasks;
    }

    public UUID id() {
        return settings.self().id().uuid();
    }

    public Optional<String> problem() {
        Optional<String> thrown = Optional.ofNullable(supervisor.agent())
                .flatMap(agent -> agent.host().problem());
        return Stream.concat(supervisor.problems(), thrown.stream()).reduce((first, second) -> first + " " + second);
    }

    public CompletableFuture<SeenPool> view() {
        return tasks.publish(views.call());
    }

    public Optional<PoolStatus> status() {
        return Optional.ofNullable(supervisor.view())
                .filter(view -> view.table().epoch() > 0 || !host().managesVms());
    }

    public PoolConfig config() {
        return require(supervisor.pool());
    }

    public HostRuntime host() {
        return require(supervisor.agent()).host();
    }

    public MemberState state() {
        return supervisor.state();
    }

    public boolean isOutForMaintenance(int host) {
        return host == supervisor.index()
                ? state() == MemberState.IN_MAINTENANCE
                : status().filter(now ->
                                now.table().intent().isInMaintenance(host) && !HostSet.contains(now.liveset(), host))
                        .isPresent();
    }

    public int placeOf(UUID host) {
        int place = PoolEditor.placeOf(config(), HostId.of(host));
        if (place < 0) {
            throw Refusal.NO_HOST.of(host).failure(LivesetException.Code.INVALID_CONFIG);
        }
        return place;
    }

    private <T> T require(T value) {
        if (value == null) {
            throw Refusal.NOT_JOINED
                    .of(problem().orElse("Wait for Member.joined."))
                    .failure(LivesetException.Code.INVALID_LOCALHOST_STATE);
        }
        return value;
    }
}
