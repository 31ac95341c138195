package dev.converge.node.cli.probe;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.node.json.Json;
import dev.converge.pekko.SessionToken;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A real client with one counter, whose steps can be awaited and timed. Times are those of {@link
 * System#nanoTime}. Used by one thread.
 */
final class SyntheticDevice implements AutoCloseable {
  private record Heard(long at, News news, SessionToken confirmed) {}

  /** A write that a gateway has accepted, with the times of its creation and of its verdict. */
  record Taken(long madeAt, long respondedAt, SessionToken place) {}

  private final EdgeClient client;
  private final EdgeEntity counter;
  private final BlockingQueue<Heard> heard = new LinkedBlockingQueue<>();

  /** Creates a device that owns {@code client} and closes it. */
  SyntheticDevice(EdgeClient client, String counterId) {
    this.client = client;
    client.pause();
    EdgeEntity entity = client.entity("counter", counterId);
    this.counter = entity;
    client.listen(news -> heard.add(new Heard(System.nanoTime(), news, token(entity))));
  }

  private static SessionToken token(EdgeEntity entity) {
    String token = entity.token();
    return token.isEmpty() ? SessionToken.EMPTY : SessionToken.parse(token);
  }

  /** Opens a new connection, and returns the time until the device is in sync with the node. */
  Duration connect(Duration limit) throws IOException, InterruptedException {
    client.pause();
    heard.clear();
    long begin = System.nanoTime();
    client.resume();
    // Events of the previous connection may still be in flight.
    await(one -> one.news().equals(new News.Now(Phase.CONNECTING)), begin, limit);
    Heard synced =
        await(one -> one.news() instanceof News.Synced sync && sync.error() == null, begin, limit);
    return Duration.ofNanos(synced.at() - begin);
  }

  /** Increments the counter and waits for the verdict. */
  Taken write(Duration limit) throws IOException, InterruptedException {
    // The queue must not grow while a node refuses or postpones writes.
    for (QueuedWrite earlier : client.queue().all()) {
      if (earlier.status() == Status.REFUSED) {
        client.queue().drop(earlier.number());
      } else if (earlier.status() == Status.PENDING || earlier.status() == Status.SENDING) {
        throw new IOException("an earlier write is still pending" + because(earlier.why()));
      }
    }
    long begin = System.nanoTime();
    long number = counter.write(Json.object().put("command", "increment")).number();
    Heard verdict =
        await(
            one ->
                one.news() instanceof News.Moved moved
                    && moved.write().seq() == number
                    && (moved.write().place() != null || moved.write().status() == Status.REFUSED),
            begin,
            limit);
    Queued write = ((News.Moved) verdict.news()).write();
    SessionToken place = write.place();
    if (place == null) {
      throw new IOException("rejected" + because(write.why()));
    }
    return new Taken(begin, verdict.at(), place);
  }

  /** Returns the time from another device's write until this one was sent a state with it. */
  Duration see(Taken write, Duration limit) throws IOException, InterruptedException {
    Heard shown = await(one -> one.confirmed().covers(write.place()), write.madeAt(), limit);
    return Duration.ofNanos(shown.at() - write.madeAt());
  }

  private Heard await(Predicate<Heard> isIt, long begin, Duration limit)
      throws IOException, InterruptedException {
    long end = begin + limit.toNanos();
    String trouble = null;
    while (true) {
      Heard next = heard.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next == null || next.at() - end > 0) {
        throw new IOException("not within " + limit.toMillis() + " ms" + because(trouble));
      }
      if (isIt.test(next)) {
        return next;
      }
      switch (next.news()) {
        case News.Stopped stopped ->
            throw new IOException(stopped.problem().code() + because(stopped.problem().detail()));
        case News.Synced sync when sync.error() != null -> trouble = sync.error();
        case News.Moved moved when moved.write().why() != null -> trouble = moved.write().why();
        default -> {}
      }
    }
  }

  private static String because(@Nullable String why) {
    return why == null ? "" : ": " + why;
  }

  /** Goes offline until the next {@link #connect}. */
  void disconnect() {
    client.pause();
  }

  @Override
  public void close() {
    client.close();
  }
}
