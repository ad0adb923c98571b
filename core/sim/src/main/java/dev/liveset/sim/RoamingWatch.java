package dev.liveset.sim;

import dev.liveset.member.PoolView;
import dev.liveset.member.ViewWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** The watch of {@link TestPool#client}, which outlasts the loss of any host. */
final class RoamingWatch implements ViewWatch {
    private final Roaming<ViewWatch> watch;
    private Optional<PoolView> handled = Optional.empty();

    RoamingWatch(AnyHost hosts, Duration refresh, BiConsumer<Optional<PoolView>, PoolView> listener) {
        watch = new Roaming<>(
                hosts,
                member -> member.watch(refresh, (ofThatMember, view) -> {
                    listener.accept(handled, view);
                    handled = Optional.of(view);
                }),
                ViewWatch::close);
    }

    @Override
    public Optional<PoolView> latest() {
        return watch.current().latest().or(() -> handled);
    }

    @Override
    public CompletableFuture<PoolView> synced() {
        return watch.current().synced();
    }

    @Override
    public Optional<String> problem() {
        return watch.problem(ViewWatch::problem);
    }

    @Override
    public void close() {
        watch.close();
    }
}
