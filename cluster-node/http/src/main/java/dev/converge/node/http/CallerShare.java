package dev.converge.node.http;

import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.load.CallerScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One caller's access to the {@link CallerLimits}. Each kind of work has its own turns, so that a
 * caller's scans do not delay its commands, nor its commands its monitoring. Thread-safe.
 */
public record CallerShare(CallerLimits limits, String caller) {
  /** Shorter than the timeouts of the clients. */
  static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** The one caller that all readers of public links count as, so that they have one share. */
  public static final String PUBLIC_LINKS = "with a public link";

  private static final List<String> LEVELS = List.of("write", "read", "consistency");

  private static final String DATA = "data ";

  /** Requests that may wait for other nodes, and must not block local ones during a partition. */
  private static final String REMOTE = "remote ";

  /** Final writes, which wait for any unreachable member and must not block majority writes. */
  private static final String FINAL = "final ";

  private static final String SCAN = "scan ";
  private static final String SCRAPE = "scrape ";
  private static final String OTHER = "other ";
  private static final String CODEC = "codec ";
  private static final String SUBSCRIBE = "subscribe ";

  /**
   * Runs the handler of a request in the caller's turn.
   *
   * @param size the {@code DecodedSize} of the body
   * @param awaitsAll whether it waits for all members
   */
  public CompletionStage<HttpResponse> serve(
      Router.Route route,
      Call call,
      int size,
      boolean awaitsAll,
      Supplier<CompletionStage<HttpResponse>> handler) {
    String queue = awaitsAll ? FINAL : mayWait(call) ? REMOTE : DATA;
    return switch (route.workload()) {
      case VITAL, OPERATOR -> handler.get();
      case METRICS ->
          limits.turns().run(SCRAPE + caller, CallerScheduler.LARGE, null, handler, _ -> 0);
      case SYNC -> decode(call.body(), MAX_WAIT, handler).thenCompose(Function.identity());
      case ENTITY_SCAN, STORE_SCAN, JOURNAL_SCAN ->
          inTurn(SCAN, CallerScheduler.LARGE, size, handler);
      case ENTITY, STORE, CHANGES -> inTurn(queue, size, size, handler);
      case ENTITY_LIST -> isScan(call) ? handler.get() : inTurn(queue, size, size, handler);
      case OTHER -> inTurn(OTHER, size, size, handler);
    };
  }

  private CompletionStage<HttpResponse> inTurn(
      String queue, long minCost, int size, Supplier<CompletionStage<HttpResponse>> handler) {
    return limits
        .turns()
        .run(
            queue + caller,
            minCost,
            MAX_WAIT,
            handler,
            response -> size + Math.max(0, response.body().length()));
  }

  /** Returns whether a list of entities takes its own turn, by {@link #list}. */
  private static boolean isScan(Call call) {
    return call.query().containsKey("index")
        || call.query("states", "").equals("true")
        || call.query("count", "").equals("true")
        || call.who().user().isPresent();
  }

  /**
   * Reads a page of entity states or queries an index, in a turn of the caller's scans. The route
   * calls it after it has waited for the session, which can take until the timeout.
   */
  public CompletionStage<HttpResponse> list(Supplier<CompletionStage<HttpResponse>> task) {
    return inTurn(SCAN, CallerScheduler.LARGE, 0, task);
  }

  private static boolean mayWait(Call call) {
    for (String level : LEVELS) {
      if (!call.query(level, "local").equals("local")) {
        return true;
      }
    }
    return call.header(Responses.CONTEXT_HEADER).isPresent();
  }

  /**
   * Runs the part of a sync message's handling that does not wait; the gateway limits the rest.
   *
   * @param maxWait null for no limit
   */
  public <T> CompletionStage<T> decode(
      byte[] message, @Nullable Duration maxWait, Supplier<T> task) {
    long size = RequestBody.claimedSize(message, CallerScheduler.LARGE);
    return limits.turns().compute(CODEC + caller, size, maxWait, task);
  }

  /** Runs a step of a stream that does not wait, such as encoding a message. */
  public <T> CompletionStage<T> compute(Supplier<T> task) {
    return limits.turns().compute(CODEC + caller, 0, null, task);
  }

  /** Renders a large document, never on a thread that cheap requests need. */
  <T> CompletionStage<T> render(Supplier<T> task) {
    return limits.turns().compute(CODEC + caller, CallerScheduler.LARGE, MAX_WAIT, task);
  }

  /** Reads the next page of a stream from the journal. */
  public <T> CompletionStage<T> scan(Supplier<CompletionStage<T>> task) {
    return limits.turns().run(SCAN + caller, CallerScheduler.LARGE, null, task, _ -> 0);
  }

  /** Starts a subscription, which may load an entity or list the keys of a prefix. */
  public <T> CompletionStage<T> subscribe(Supplier<CompletionStage<T>> task) {
    return limits.turns().run(SUBSCRIBE + caller, CallerScheduler.LARGE / 2, null, task, _ -> 0);
  }

  /** Returns the account of one response's or stream's unsent data. */
  public UnsentData unsent() {
    return new UnsentData(limits.unsent().holding(caller));
  }

  public CallerQuota.Holding subscriptions() {
    return limits.subscriptions().holding(caller);
  }

  public CallerQuota.Holding backlog() {
    return limits.backlog().holding(caller);
  }
}
