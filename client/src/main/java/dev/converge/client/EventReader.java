package dev.converge.client;

import java.net.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subscription: one {@link Connection} after the other, each at the next node and behind the last
 * event that the listener took. Thread-safe.
 */
final class EventReader implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(EventReader.class);

  /**
   * The minimum back-off, in doublings, so that a response that ends at once causes no busy loop.
   */
  private static final int LEAST_PAUSE = 3;

  private final Transport transport;
  private final String path;
  private final String query;
  private final Follower follower;
  private final Supplier<CompletionStage<Nodes.Node>> whom;
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final Runnable closing = this::close;
  private volatile @Nullable Connection open;
  private volatile String lastId = "";
  private volatile int failures;

  private EventReader(
      Transport transport,
      String path,
      String query,
      Follower follower,
      Supplier<CompletionStage<Nodes.Node>> whom) {
    this.transport = transport;
    this.path = path;
    this.query = query;
    this.follower = follower;
    this.whom = whom;
  }

  static Subscription start(Transport transport, String path, String query, Follower follower) {
    return start(
        transport,
        path,
        query,
        follower,
        () -> CompletableFuture.completedFuture(transport.nodes().choose(System.nanoTime())));
  }

  /**
   * Begins.
   *
   * @param whom says at each connection which node to ask
   */
  static Subscription start(
      Transport transport,
      String path,
      String query,
      Follower follower,
      Supplier<CompletionStage<Nodes.Node>> whom) {
    EventReader reader = new EventReader(transport, path, query, follower, whom);
    transport.underWay().began(reader.closing);
    reader.connect();
    return reader;
  }

  /** Begins anew, unless it has ended. */
  void connect() {
    if (!end.isDone()) {
      whom.get().thenAccept(this::connect);
    }
  }

  private void connect(Nodes.Node node) {
    HttpRequest.Builder request;
    try {
      request = transport.to(node, path + (query.isEmpty() ? "" : "?" + query));
      transport.connects(node);
    } catch (RuntimeException e) {
      transport.underWay().ended(closing);
      end.completeExceptionally(e);
      return;
    }
    request.header("Accept", "text/event-stream");
    if (!lastId.isEmpty()) {
      request.header("Last-Event-ID", lastId);
    }
    Connection connection =
        new Connection(this, transport, node, transport.limits().attempt(failures));
    open = connection;
    follower.connects();
    connection.open(request.build());
    if (end.isDone()) {
      connection.close();
    }
  }

  /**
   * Handles a received event.
   *
   * @throws RuntimeException of the listener: the event is to come again
   */
  void take(Events.Event event) {
    follower.take(event.name(), Transport.json(event.data()));
  }

  /** Records that all events up to {@code id} have been handled. */
  void isAt(String id) {
    lastId = id;
    failures = 0;
  }

  /** Handles an error response; a permanent error ends the subscription. */
  void refused(ProblemException problem) {
    if (problem.status() >= 400 && problem.status() < 500 && problem.status() != 429) {
      transport.underWay().ended(closing);
      end.completeExceptionally(problem);
    } else {
      broke(problem);
    }
  }

  /** Schedules a reconnect after the connection was lost. */
  void broke(Throwable why) {
    if (!end.isDone()) {
      LOG.debug("Reconnecting the subscription to {}: {}", path, why.toString());
      int before = failures;
      failures = before + 1;
      Later.run(Transport.pause(LEAST_PAUSE + before), this::connect);
    }
  }

  String path() {
    return path;
  }

  @Override
  public CompletionStage<Void> ended() {
    return end.minimalCompletionStage();
  }

  @Override
  public void close() {
    transport.underWay().ended(closing);
    end.complete(null);
    Connection connection = open;
    if (connection != null) {
      connection.close();
    }
  }
}
