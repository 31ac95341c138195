package dev.converge.edge.client;

import dev.converge.edge.client.core.News;
import dev.converge.engine.fold.UserCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The app's listeners, and its calls that wait for the end of a sync. Thread-safe. */
final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  private final List<CompletableFuture<News.Synced>> syncs = new CopyOnWriteArrayList<>();
  private final List<Consumer<News>> listeners = new CopyOnWriteArrayList<>();

  Runnable add(Consumer<News> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  void awaitSync(CompletableFuture<News.Synced> done) {
    syncs.add(done);
  }

  void tell(News news) {
    if (news instanceof News.Synced synced) {
      syncs.forEach(waiting -> waiting.complete(synced));
      syncs.removeIf(CompletableFuture::isDone);
    }
    for (Consumer<News> listener : listeners) {
      try {
        listener.accept(news);
      } catch (Throwable e) {
        UserCode.rethrowIfFatal(e);
        LOG.warn("a listener failed; the others are still called", e);
      }
    }
  }
}
