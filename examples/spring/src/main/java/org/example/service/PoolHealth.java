package org.example.service;

import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/**
 * Reports this host as up while it is in the pool and has the statefile. Another host's failure is only a detail. Do not
 * use this as a liveness probe: a restart of the service does not bring the storage back.
 */
@Component("pool")
class PoolHealth implements HealthIndicator {
    private final Member member;

    PoolHealth(Member member) {
        this.member = member;
    }

    @Override
    public Health health() {
        PoolView view = member.view().join();
        Health.Builder health = view.isOnline() && view.hasStatefileAccess() ? Health.up() : Health.down();
        view.whyStale().ifPresent(why -> health.withDetail("stale", why));
        return health.withDetail("state", member.state())
                .withDetail(
                        "problems",
                        view.problems().stream().map(Problem::toString).toList())
                .build();
    }
}
