package dev.converge.client;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a subscription. The next line is asked for when the listener is through with
 * the last, so a slow listener slows the node down. Given up when nothing comes for longer than
 * between heartbeats.
 */
final class Connection implements Flow.Subscriber<String> {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private final EventReader reader;
  private final Transport transport;
  private final Nodes.Node node;
  private final Events events = new Events();
  private final AtomicBoolean over = new AtomicBoolean();
  private volatile @Nullable CompletableFuture<?> exchange;
  private volatile Flow.@Nullable Subscription lines;
  private volatile Duration limit;

  /** Since when a line is waited for. */
  private volatile long since = System.nanoTime();

  private volatile boolean isListenerBusy;

  /** Nodes of 0.1 do not: there it is over when they have nothing to say but a heartbeat. */
  private volatile boolean tellsEndOfFirstRound;

  /**
   * @param limit for the beginning of the answer
   */
  Connection(EventReader reader, Transport transport, Nodes.Node node, Duration limit) {
    this.reader = reader;
    this.transport = transport;
    this.node = node;
    this.limit = limit;
  }

  void open(HttpRequest request) {
    CompletableFuture<HttpResponse<String>> sent =
        transport
            .exchanges()
            .send(
                request,
                info -> {
                  tellsEndOfFirstRound = info.headers().firstValue(Request.RUN).isPresent();
                  return info.statusCode() == 200
                      ? BodySubscribers.fromLineSubscriber(
                          this, _ -> "", StandardCharsets.UTF_8, null)
                      : BodySubscribers.ofString(StandardCharsets.UTF_8);
                });
    exchange = sent;
    listen();
    sent.whenComplete((response, error) -> {
      if (error != null) {
        broke(error);
      } else if (response.statusCode() == 200) {
        broke(new IOException("the node closed the stream"));
      } else {
        refused(Transport.problem(response.statusCode(), response.body()));
      }
    });
  }

  /** Looks, when it can be so, whether nothing has come for too long. */
  private void listen() {
    if (over.get()) {
      return;
    }
    Duration silent = isListenerBusy ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
    if (silent.compareTo(limit) >= 0) {
      broke(new IOException("no data or heartbeat received for " + silent));
    } else {
      Later.run(limit.minus(silent), this::listen);
    }
  }

  /** Ends it, without a word to the subscription. */
  void close() {
    over.set(true);
    Flow.Subscription open = lines;
    if (open != null) {
      open.cancel();
    }
    CompletableFuture<?> sent = exchange;
    // That could interrupt the listener, so onNext does it once the listener has returned.
    if (sent != null && !isListenerBusy) {
      sent.cancel(true);
    }
  }

  private void broke(Throwable why) {
    over(() -> {
      transport.nodes().failed(node, System.nanoTime());
      reader.broke(why);
    });
  }

  /**
   * Reconnects elsewhere without a pause: a stopping node already staggers its requests to leave.
   */
  private void moves() {
    over(() -> {
      transport.nodes().unable(node, System.nanoTime());
      reader.connect();
    });
  }

  private void refused(ProblemException problem) {
    over(() -> reader.refused(problem));
  }

  /** Closes the connection and runs {@code then}; only the first call has an effect. */
  private void over(Runnable then) {
    if (over.compareAndSet(false, true)) {
      close();
      then.run();
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    lines = subscription;
    limit = transport.limits().silence();
    since = System.nanoTime();
    next(subscription);
  }

  private void next(Flow.Subscription open) {
    if (over.get()) {
      close();
    } else {
      open.request(1);
    }
  }

  @Override
  public void onNext(String line) {
    Flow.Subscription open = lines;
    if (open == null) {
      return;
    }
    isListenerBusy = true;
    try {
      if (!over.get()) {
        take(line);
      }
    } catch (RuntimeException e) {
      LOG.warn("The listener of {} failed; the event will be redelivered: {}", reader.path(), e, e);
      over(() -> reader.broke(e));
    } finally {
      since = System.nanoTime();
      isListenerBusy = false;
    }
    next(open);
  }

  private void take(String line) {
    Optional<Events.Event> event = events.take(line);
    if (event.isPresent()) {
      if (event.get().name().equals("problem")) {
        refused(Transport.problem(event.get().data()));
        return;
      }
      if (event.get().name().equals("moving")) {
        moves();
        return;
      }
      reader.take(event.get());
    }
    if (line.startsWith(":") && !tellsEndOfFirstRound) {
      reader.take(new Events.Event("", PrefixFollower.END_OF_FIRST_ROUND, ""));
    }
    if (line.isEmpty()) {
      reader.isAt(events.id());
    }
  }

  @Override
  public void onError(Throwable error) {}

  @Override
  public void onComplete() {}
}
