package dev.converge.replica.feed;

import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalFeed;
import dev.converge.replica.threads.Scheduler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The projections that run on a node, with their progress, for its metrics and alarms. Thread-safe.
 */
public final class FeedReaders {
  private final List<Reader> readers = new CopyOnWriteArrayList<>();

  public FeedReaders() {}

  /** Returns the readers of a node's feed and of the feeds of its partitions. */
  public static FeedReaders of(FinalFeed feed) {
    return feed.readers();
  }

  /**
   * Why a reader makes no progress.
   *
   * @param entity the entity at which it has stopped; null if the cause is another
   * @param cause the error
   */
  public record Failure(@Nullable EntityKey entity, String cause) {}

  /** The progress of one projection. */
  public static final class Reader {
    private final String name;
    private final Scheduler clock;
    private @Nullable Failure failure;
    private boolean isBehind;
    private long behindSinceNanos;
    private long eventMillis;

    /** Creates the progress of a projection that has nothing to apply. */
    public Reader(String name, Scheduler clock) {
      this.name = name;
      this.clock = clock;
    }

    public String name() {
      return name;
    }

    /**
     * Notes that changes wait.
     *
     * @param millis the time of the first waiting event; 0 if it is unknown
     */
    public synchronized void behind(long millis) {
      if (!isBehind) {
        isBehind = true;
        behindSinceNanos = clock.nanoTime();
      }
      eventMillis = millis == 0 ? eventMillis : millis;
    }

    /** Notes progress, after which more changes wait unless the reader is at the feed's end. */
    public synchronized void advanced(boolean isAtEnd) {
      failure = null;
      if (isAtEnd) {
        isBehind = false;
        eventMillis = 0;
      }
    }

    /** Notes a failure, which lasts until the next progress. */
    public synchronized void failed(Failure why) {
      behind(0);
      failure = why;
    }

    public synchronized @Nullable Failure failure() {
      return failure;
    }

    /** Returns the age of the first waiting event or, without one, how long changes have waited. */
    public synchronized double lagSeconds(long nowMillis) {
      if (!isBehind) {
        return 0;
      }
      return eventMillis == 0
          ? (double) (clock.nanoTime() - behindSinceNanos) / 1e9
          : (double) Math.max(0, nowMillis - eventMillis) / 1e3;
    }
  }

  /** Lists a projection that has begun to run on this node. */
  public void add(Reader reader) {
    readers.add(reader);
  }

  /** Removes a projection that has stopped, or has moved to another node. */
  public void remove(Reader reader) {
    readers.remove(reader);
  }

  public List<Reader> all() {
    return List.copyOf(readers);
  }
}
