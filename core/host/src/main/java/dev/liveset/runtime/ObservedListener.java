package dev.liveset.runtime;

import dev.liveset.agent.PoolEvent;
import dev.liveset.recovery.PoolNews;
import java.util.List;

/** Calls the library's own observers first, so that they miss nothing if the application's listener throws. */
record ObservedListener(List<PoolListener> observers, PoolListener application) implements PoolListener {
    @Override
    public void onEvent(PoolEvent event) {
        observers.forEach(observer -> observer.onEvent(event));
        application.onEvent(event);
    }

    @Override
    public void onNews(PoolNews news) {
        observers.forEach(observer -> observer.onNews(news));
        application.onNews(news);
    }
}
