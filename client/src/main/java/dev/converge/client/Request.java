package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A request that is put together, then sent once: to one node after the other, as its {@link
 * Course} says, until there is an answer or the time is over. One attempt begins when the last one
 * is over, so what it remembers belongs to one thread at a time.
 */
final class Request {
  static final String RUN = "Converge-Run";

  /** The time by which a timer may fire before the end of the call. */
  private static final long CUT_SHORT_NANOS = 2_000_000;

  /** A shorter attempt would likely time out, and turn a known outcome into an unknown one. */
  private static final long MIN_ATTEMPT_NANOS = 300_000_000;

  /** The default time for which a node may wait for others. */
  private static final Duration WAIT_FOR_OTHERS = Duration.ofSeconds(10);

  /**
   * The limit on meeting another run: behind an address with several nodes, a run may never be
   * reached again.
   */
  private static final int MOST_OTHER_RUNS = 3;

  private final Transport transport;
  private final String method;
  private final String path;
  private final String query;
  private String body = "";
  private String key = "";
  private @Nullable Session session;
  private boolean isAfterSession;
  private String context = "";
  private Course course;
  private @Nullable ToIntFunction<Placement> partition;
  private boolean orMissing;
  private boolean hasExactDecimals;
  private Duration wait = Duration.ZERO;
  private boolean endsFirst;

  private final long end;
  private final CompletableFuture<Answer> answer = new CompletableFuture<>();
  private final Runnable closing = this::stop;
  private volatile @Nullable CompletableFuture<?> underWay;
  private Nodes.@Nullable Node node;
  private String run = "";
  private int repetitions;
  private int lost;
  private int otherRuns;
  private @Nullable ProblemException standing;

  /** The reason why the latest attempt failed. */
  private volatile @Nullable Throwable lastFailure;

  /**
   * An answer that is no problem.
   *
   * @param body missing if it has none
   * @param by who gave it
   * @param context what it shows, for the node; empty if it does not say
   */
  record Answer(int status, JsonNode body, Nodes.Node by, String context) {}

  Request(Transport transport, String method, String path, String query) {
    this.transport = transport;
    this.method = method;
    this.path = path;
    this.query = query;
    this.course = new Course(Course.Kind.READ);
    this.end = System.nanoTime() + transport.limits().call().toNanos();
  }

  Request body(JsonNode json) {
    body = json.toString();
    return this;
  }

  /** Prefers the worker that hosts an entity. */
  Request forEntity(String id) {
    partition = placement -> placement.ofEntity(id);
    return this;
  }

  /** Prefers the worker that hosts a key of the store. */
  Request forStoreKey(String name) {
    partition = placement -> placement.ofStoreKey(name);
    return this;
  }

  /** Sets an idempotency key that all nodes recognize. */
  Request key(String name) {
    key = name;
    course = new Course(Course.Kind.KNOWN_EVERYWHERE);
    return this;
  }

  /** Marks the request as a write that is safe to repeat. */
  Request repeatable() {
    course = new Course(Course.Kind.KNOWN_EVERYWHERE);
    return this;
  }

  /** Sets an idempotency key that only the receiving node recognizes. */
  Request keyAtOneNode(String name) {
    key = name;
    course = new Course(Course.Kind.KNOWN_AT_ONE_NODE);
    return this;
  }

  /** Records the response in the given session. */
  Request session(Session of) {
    session = of;
    return this;
  }

  /**
   * Records the response in the session, and requires the node to have all that the session has
   * seen.
   */
  Request after(Session all) {
    isAfterSession = true;
    return session(all);
  }

  /** Sets a context token to send instead of the session's. */
  Request context(String token) {
    context = token;
    return this;
  }

  /** Accepts 404 as a normal response. */
  Request orMissing() {
    orMissing = true;
    return this;
  }

  /** Parses the decimals of the response without rounding them to doubles. */
  Request exactDecimals() {
    hasExactDecimals = true;
    return this;
  }

  /** Sets the consistency level, for which the node may have to wait for others. */
  Request level(String name) {
    wait = name.equals("local") ? Duration.ZERO : WAIT_FOR_OTHERS;
    return this;
  }

  /**
   * Has the node give up before this client retries elsewhere. A linearizable command could
   * otherwise still take effect after its retry has been refused.
   */
  Request endingFirst() {
    endsFirst = true;
    return this;
  }

  CompletionStage<Answer> send() {
    transport.underWay().began(closing);
    answer.whenComplete(
        (done, error) -> {
          transport.underWay().ended(closing);
          stop();
        });
    Session seen = session;
    if (seen == null || !isAfterSession || seen.isSaidAtOnce()) {
      attempt();
    } else {
      transport
          .merged(seen)
          .whenComplete(
              (merged, error) -> {
                if (error == null) {
                  attempt();
                } else {
                  answer.completeExceptionally(cause(error));
                }
              });
    }
    return answer;
  }

  static Throwable cause(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? error.getCause()
        : error;
  }

  /** Ends the attempt, or the pause, that is under way. */
  private void stop() {
    CompletableFuture<?> open = underWay;
    if (open != null) {
      open.cancel(true);
    }
  }

  private boolean isStopped() {
    return answer.isDone() || transport.underWay().isClosed();
  }

  private void attempt() {
    if (isStopped()) {
      over(new IOException("the client is closed"));
      return;
    }
    Nodes.Node asked = node;
    if (asked == null) {
      asked = choose(System.nanoTime());
      node = asked;
      run = otherRuns < MOST_OTHER_RUNS ? asked.run() : "";
    }
    Nodes.Node at = asked;
    List<String> tokens =
        !context.isEmpty() ? List.of(context) : session == null ? List.of() : session.tokens();
    Duration limit = limit();
    HttpRequest request;
    try {
      request = httpRequest(at, tokens, limit);
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
      return;
    }
    CompletableFuture<Exchanges.Response> exchange = transport.exchanges().send(request);
    underWay = exchange;
    if (isStopped()) {
      stop();
    }
    // The limit of the JDK's client is one for the headers alone.
    CompletableFuture<?> alarm = Later.run(limit.multipliedBy(2), () -> exchange.cancel(true));
    exchange.whenComplete(
        (response, error) -> {
          alarm.cancel(false);
          try {
            if (error != null) {
              failed(at, error);
            } else {
              came(at, response, tokens);
            }
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
  }

  private Nodes.Node choose(long now) {
    ToIntFunction<Placement> target = partition;
    return target == null
        ? transport.nodes().choose(now)
        : transport.search().hosts().choose(target, now);
  }

  private Duration limit() {
    Duration limit = transport.limits().attempt(lost).plus(wait);
    Duration left = Duration.ofNanos(Math.max(1_000_000, end - System.nanoTime()));
    if (course.isForOneRun() && run.isEmpty()) {
      // There is no second attempt after one without an answer.
      return left;
    }
    return limit.compareTo(left) < 0 ? limit : left;
  }

  private HttpRequest httpRequest(Nodes.Node at, List<String> tokens, Duration limit) {
    HttpRequest.Builder request = transport.to(at, path + query(tokens, limit)).timeout(limit);
    if (!key.isEmpty()) {
      request.header("Idempotency-Key", key);
    }
    if (!run.isEmpty() && course.isForOneRun()) {
      request.header(RUN, run);
    }
    Session.lines(tokens).forEach(line -> request.header("Converge-Context", line));
    if (body.isEmpty()) {
      return request.method(method, HttpRequest.BodyPublishers.noBody()).build();
    }
    return request
        .header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  /**
   * Builds the query string, including the question mark. A node waits for the session's writes; if
   * only a node that is down has them, it must report that before the attempt times out.
   */
  private String query(List<String> tokens, Duration limit) {
    boolean mayWait =
        (endsFirst || (isAfterSession && !tokens.isEmpty())) && course.changes() && wait.isZero();
    String all = mayWait ? query + "&timeout=" + limit.toMillis() * 2 / 3 + "ms" : query;
    return all.isEmpty() ? "" : "?" + all;
  }

  private void failed(Nodes.Node at, Throwable error) {
    Throwable cause = cause(error);
    if (answer.isDone()) {
      return;
    }
    if (!(cause instanceof IOException) && !(cause instanceof CancellationException)) {
      answer.completeExceptionally(cause);
      return;
    }
    transport.search().hosts().lost(at);
    // An attempt that the end of the call cuts short says less than the one before it.
    Throwable before = lastFailure;
    lastFailure = cause;
    boolean isCutShort = end - System.nanoTime() < CUT_SHORT_NANOS;
    after(at, Outcome.of(cause), isCutShort && before != null ? before : cause);
  }

  private void came(Nodes.Node at, Exchanges.Response response, List<String> tokens) {
    long now = System.nanoTime();
    transport.search().learn(at, response.headers());
    int status = response.statusCode();
    if (status < 300 || (status == 404 && orMissing)) {
      transport.nodes().answered(at, now);
      transport.pace().answered();
      String shown = response.headers().firstValue("Converge-Context").orElse("");
      String merged = response.headers().firstValue("Converge-Session").orElse(shown);
      if (session != null && !merged.isEmpty()) {
        session.seen(tokens, merged);
      }
      JsonNode document = Transport.json(response.body(), hasExactDecimals);
      answer.complete(new Answer(status, document, at, shown));
      return;
    }
    ProblemException problem = Transport.problem(status, response.body());
    response
        .headers()
        .firstValue("Retry-After")
        .filter(seconds -> seconds.matches("\\d{1,4}"))
        .ifPresent(
            seconds ->
                transport.nodes().busy(at, now, Duration.ofSeconds(Long.parseLong(seconds))));
    if (session != null && problem.type().equals("/problems/gone")) {
      session.forget(tokens); // otherwise no later request of this session could succeed
    }
    if (problem.stands()) {
      standing = problem;
      Session writer = session;
      if (writer != null) {
        response
            .headers()
            .firstValue("Converge-Context")
            .ifPresent(written -> writer.seen(List.of(), written));
      }
    }
    lastFailure = problem;
    after(at, Outcome.of(problem), problem);
  }

  private void after(Nodes.Node at, Outcome outcome, Throwable why) {
    if (outcome == Outcome.LOST) {
      lost++;
    }
    if (outcome == Outcome.UNAVAILABLE) {
      transport.nodes().unable(at, System.nanoTime());
    } else if (outcome.isOfTheNode()) {
      transport.nodes().failed(at, System.nanoTime());
    }
    switch (course.after(outcome, !run.isEmpty())) {
      case ELSEWHERE -> {
        node = null;
        again(why);
      }
      case AFRESH -> {
        node = null;
        otherRuns++;
        attempt();
      }
      case SAME_RUN -> again(why);
      case UNKNOWN -> over(why);
      default -> answer.completeExceptionally(standing == null ? why : standing);
    }
  }

  private void again(Throwable why) {
    long now = System.nanoTime();
    Duration pause = Transport.pause(repetitions++);
    Nodes.Node next = node == null ? choose(now) : node;
    Duration busy = transport.nodes().busyFor(next, now);
    Duration longer = busy.compareTo(pause) > 0 ? busy.plus(pause) : pause;
    long needed = Math.min(MIN_ATTEMPT_NANOS, transport.limits().call().toNanos() / 2);
    if (isStopped() || now + longer.toNanos() + needed - end >= 0) {
      over(why);
      return;
    }
    CompletableFuture<?> pausing =
        Later.run(
            longer,
            () -> {
              if (transport.pace().mayRepeat(System.nanoTime())) {
                attempt();
              } else {
                again(why);
              }
            });
    underWay = pausing;
    pausing.whenComplete(
        (done, stopped) -> {
          if (stopped != null) {
            over(why);
          }
        });
    if (isStopped()) {
      stop();
    }
  }

  /** Fails the call without further attempts. */
  private void over(Throwable why) {
    ProblemException done = standing;
    if (done != null) {
      answer.completeExceptionally(done);
    } else if (course.mayCount()) {
      answer.completeExceptionally(unknown(why));
    } else {
      answer.completeExceptionally(
          why instanceof ProblemException
              ? why
              : new NoAnswerException(
                  "no response from "
                      + transport.nodes()
                      + " within "
                      + transport.limits().call()
                      + ": "
                      + why,
                  why));
    }
  }

  private OutcomeUnknownException unknown(Throwable why) {
    return new OutcomeUnknownException(
        "the outcome is unknown; a node may have committed the write without responding: " + why,
        why,
        key);
  }
}
