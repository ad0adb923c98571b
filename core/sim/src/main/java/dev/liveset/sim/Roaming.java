package dev.liveset.sim;

import dev.liveset.member.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A subscription of {@link TestPool#client}. It stays with one member while that is online, and then subscribes again
 * on another.
 */
final class Roaming<T> {
    private static final Duration PERIOD = Duration.ofMillis(250);

    private final AnyHost hosts;
    private final Function<Member, T> subscribe;
    private final Consumer<T> unsubscribe;
    private Member member;
    private T current;
    private boolean isClosed;

    Roaming(AnyHost hosts, Function<Member, T> subscribe, Consumer<T> unsubscribe) {
        this.hosts = hosts;
        this.subscribe = subscribe;
        this.unsubscribe = unsubscribe;
        member = hosts.best();
        current = subscribe.apply(member);
        hosts.pool().every(PERIOD, this::moveIfLost);
    }

    private void moveIfLost() {
        if (isClosed || hosts.online().contains(member)) {
            return;
        }
        hosts.online().stream().findFirst().ifPresent(next -> {
            unsubscribe.accept(current);
            member = next;
            current = subscribe.apply(next);
        });
    }

    T current() {
        return current;
    }

    /** A member that has lost its power cannot report that. */
    Optional<String> problem(Function<T, Optional<String>> ofMember) {
        return isClosed || !hosts.online().isEmpty() ? ofMember.apply(current) : Optional.of("No host is online.");
    }

    void close() {
        isClosed = true;
        unsubscribe.accept(current);
    }
}
