package dev.liveset.sim;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.member.KeyChange;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.RestartRisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Takes the hosts of a {@link TestPool} through a change of the key. */
final class TestKeyChange implements KeyChange.Hosts {
    private static final int RISK_LOOKS = 60;

    private final TestPool pool;
    private final KeyChange change;

    TestKeyChange(TestPool pool, KeyChange change) {
        this.pool = pool;
        this.change = change;
    }

    void run() {
        try {
            change.run(this);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("a simulated host is reached without I/O", e);
        }
    }

    @Override
    public List<String> names() {
        PoolConfig config = pool.anyMember().config();
        return config.idsOf(config.countedHosts()).stream()
                .map(id -> pool.host(id.uuid()).name())
                .toList();
    }

    @Override
    public KeyChange.Stage stage(String host) {
        return member(host).keyStage(change.fingerprint());
    }

    @Override
    public void advance(String name, KeyChange.Stage stage) {
        TestHost host = pool.host(name);
        await(member(name).operations().pauseRebalancing()); // If that fails, the risks say why.
        awaitNoRisk(name);
        host.storeKeys(change.keysAt(stage, host.keys()));
        await(member(name).handOver());
        pool.runUntil(() -> !host.isRunning()).play("power-on " + name);
        await(member(name).joined());
    }

    private void awaitNoRisk(String host) {
        for (int look = 1; ; look++) {
            List<RestartRisk> risks =
                    await(member(host).restartRisks(pool.host(host).id()));
            if (risks.isEmpty()) {
                return;
            } else if (look == RISK_LOOKS) {
                throw invalid(risks.stream().map(RestartRisk::sentence).collect(Collectors.joining(" ")));
            }
            pool.run(Duration.ofSeconds(1));
        }
    }

    @Override
    public void awaitSigned() {
        await(pool.anyMember().statefileSigned());
    }

    private Member member(String name) {
        TestHost host = pool.host(name);
        if (!host.isRunning() || host.member().state() == MemberState.IN_MAINTENANCE) {
            throw invalid(name + " is not online. A change of the key needs all hosts.");
        }
        return host.member();
    }

    private <T> T await(CompletableFuture<T> future) {
        try {
            return pool.await(future);
        } catch (CompletionException e) {
            throw e.getCause() instanceof LivesetException refusal ? refusal : e;
        }
    }
}
