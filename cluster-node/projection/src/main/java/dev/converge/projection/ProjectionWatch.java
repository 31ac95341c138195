package dev.converge.projection;

import dev.converge.pekko.EntityKey;
import dev.converge.projection.FencedSource.Batch;
import dev.converge.replica.feed.FeedReaders;
import dev.converge.replica.threads.Scheduler;
import java.util.concurrent.CompletionException;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.StatusObserver;
import org.jspecify.annotations.Nullable;

/** Reports a projection's lag and failures to its node. Thread-safe. */
final class ProjectionWatch<E, S> extends StatusObserver<Batch<E, S>> {
  private final FeedReaders readers;
  private final FeedReaders.Reader reader;

  // Of the present stream, and guarded by this:
  private int uncommitted;
  private boolean isAtEnd;
  private @Nullable String blocked;

  ProjectionWatch(FeedReaders readers, String name) {
    this.readers = readers;
    this.reader = new FeedReaders.Reader(name, Scheduler.common());
  }

  /** Lists the projection on this node, which happens only where its singleton runs. */
  void open() {
    readers.add(reader);
  }

  void close() {
    readers.remove(reader);
  }

  /** Notes that a new stream begins at the stored offset. */
  synchronized void restarted() {
    uncommitted = 0;
  }

  synchronized void read(ChangePage<E, S> page) {
    isAtEnd = page.atEnd() && page.failure() == null && page.blocked() == null;
    blocked = page.blocked();
    if (!page.changes().isEmpty()) {
      uncommitted++;
    } else if (uncommitted == 0 && page.failure() == null) {
      advanced();
    }
  }

  private void advanced() {
    if (uncommitted == 0 && blocked != null) {
      reader.failed(new FeedReaders.Failure(null, blocked));
    } else {
      reader.advanced(uncommitted == 0 && isAtEnd);
    }
  }

  void failed(Throwable error) {
    Throwable cause = error;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    EntityKey entity = cause instanceof StuckAtEntityException stuck ? stuck.entity() : null;
    String why = entity == null ? cause.toString() : String.valueOf(cause.getMessage());
    reader.failed(new FeedReaders.Failure(entity, why));
  }

  @Override
  public void failed(ProjectionId id, Throwable error) {
    failed(error);
  }

  @Override
  public void beforeProcess(ProjectionId id, Batch<E, S> batch) {
    reader.behind(
        batch.changes().stream()
            .mapToLong(it -> it instanceof Change.Event<E, S> event ? event.time().millis() : 0)
            .filter(millis -> millis > 0)
            .findFirst()
            .orElse(0));
  }

  @Override
  public synchronized void offsetProgress(ProjectionId id, Batch<E, S> batch) {
    uncommitted = Math.max(0, uncommitted - 1);
    advanced();
  }

  // Pekko reports these around every restart, and an error is followed by a failure.

  @Override
  public void started(ProjectionId id) {}

  @Override
  public void stopped(ProjectionId id) {}

  @Override
  public void afterProcess(ProjectionId id, Batch<E, S> batch) {}

  @Override
  public void error(
      ProjectionId id, Batch<E, S> batch, Throwable error, HandlerRecoveryStrategy strategy) {}
}
