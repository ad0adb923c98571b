package dev.liveset.runtime.host;

import dev.liveset.agent.step.PoolEvent;
import dev.liveset.recovery.table.RunNews;
import java.util.List;
import java.util.function.Consumer;

/** Calls several listeners in turn. One that throws does not keep the event from the others. */
record PoolListeners(List<PoolListener> all) implements PoolListener {
    @Override
    public void onEvent(PoolEvent event) {
        callFrom(0, listener -> listener.onEvent(event));
    }

    @Override
    public void onRun(RunNews news) {
        all.forEach(listener -> listener.onRun(news));
    }

    private void callFrom(int first, Consumer<PoolListener> call) {
        if (first < all.size()) {
            try {
                call.accept(all.get(first));
            } finally {
                callFrom(first + 1, call);
            }
        }
    }
}
